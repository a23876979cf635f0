---
# Derived from defaults/ and the state of the VM. Do not set these variables.

# The included role python_environment reads this variable too, and has another role_path.
__fedcloud_client_requirements: "{{ role_path | dirname }}/fedcloud_client/files/requirements.txt"
__fedcloud_client_secret_settings: [oidc_access_token, vault_token, locker_token, mytoken]

# One directory for each version of the client and of Python. The link `current` selects one.
__fedcloud_client_current: "{{ fedcloud_client_install_dir }}/current"
__fedcloud_client_packages: "{{ python_environment_home | normpath }}/lib/python{{ python_environment_python }}/site-packages"
__fedcloud_client_installed: "{{ python_environment_check is not changed }}"  # whether it was installed before this run

# The packages that pipx installs too. The .pth files are last, because they import the packages.
__fedcloud_client_source: "{{ role_path | dirname | dirname }}/client"
__fedcloud_client_folders:
  - egi_secrets_client
  - egi_secrets_client/base
  - egi_secrets_client/commands
  - egi_secrets_client/formats
  - egi_secrets_client/store
  - egi_secrets_client/vm
  - fedcloudclient_mend
__fedcloud_client_files: >-
  {% set files, sources = [], [] -%}
  {% for folder in __fedcloud_client_folders -%}
  {% set _ = files.append({'path': __fedcloud_client_packages ~ '/' ~ folder, 'state': 'directory'}) -%}
  {% set _ = sources.extend(query('ansible.builtin.fileglob', __fedcloud_client_source ~ '/' ~ folder ~ '/*.py') | sort) -%}
  {% endfor -%}
  {% for file in sources + query('ansible.builtin.fileglob', __fedcloud_client_source ~ '/*.pth') | sort -%}
  {% set _ = files.append({'path': __fedcloud_client_packages ~ file[__fedcloud_client_source | length:],
                           'content': lookup('ansible.builtin.file', file, rstrip=false)}) -%}
  {% endfor -%}
  {{ files }}

# One file for each CA, because OpenSSL creates no links by hash to files with several certificates.
__fedcloud_client_ca: >-
  {{ lookup('egi.secrets.pem', fedcloud_client_ca_file, variable='fedcloud_client_ca_file') if fedcloud_client_ca_file else '' }}
__fedcloud_client_certificate: (?s)-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----
__fedcloud_client_authorities: "{{ __fedcloud_client_ca | regex_findall(__fedcloud_client_certificate) }}"
__fedcloud_client_ca_dir: /usr/local/share/ca-certificates
__fedcloud_client_ca_store: /etc/ssl/certs
__fedcloud_client_ca_prefix: secret-management-service
__fedcloud_client_profile: /etc/profile.d/fedcloudclient.sh
# As EGI_ADDRESSES and EGI_NODES in client/egi_secrets_client/base/addresses.py.
__fedcloud_client_known_nodes:
  https://vault.services.fedcloud.eu:8200: &egi_nodes
    - https://vault-iisas.services.fedcloud.eu:8200
    - https://vault-infn.services.fedcloud.eu:8200
    - https://vault-ifca.services.fedcloud.eu:8200
  https://secrets.egi.eu: *egi_nodes
  https://secrets.egi.eu:443: *egi_nodes
# The endpoint comes first, so that these nodes are not used as a fallback if a user sets another address.
__fedcloud_client_nodes: "{{ fedcloud_client_endpoint ~ '=' ~ fedcloud_client_nodes | join(',') if fedcloud_client_nodes else '' }}"
__fedcloud_client_variables: >-
  {{ {'FEDCLOUD_VAULT_ENDPOINT': fedcloud_client_endpoint, 'VAULT_ADDR': fedcloud_client_endpoint,
      'EGI_SECRETS_NODES': __fedcloud_client_nodes}
     | combine(dict(fedcloud_client_settings | map('regex_replace', '^', 'FEDCLOUD_') | map('upper')
                    | zip(fedcloud_client_settings.values() | map('string')))) }}
