# EGI's command-line client on users' VMs. For users: docs/client.md.
fedcloud_client_endpoint: https://vault.services.fedcloud.eu:8200  # address of the service, without a path
# Tried when the endpoint does not serve. By default the inventory's nodes, if the endpoint is one of their generic names.
# If it has none: EGI's nodes, for EGI's address.
fedcloud_client_nodes: >-
  {{ groups['vault'] | default([]) | map('extract', hostvars) | selectattr('vault_generic_names', 'defined')
     | selectattr('vault_generic_names', 'contains', fedcloud_client_endpoint | urlsplit('hostname'))
     | map(attribute='vault_api_address') or __fedcloud_client_known_nodes.get(fedcloud_client_endpoint, []) }}
fedcloud_client_ca_file: ""  # on the controller: CA of the service's certificate; empty: the VM trusts it already
fedcloud_client_settings: {log_level: WARNING}  # more settings (FEDCLOUD_*), with the client's own names. No tokens
fedcloud_client_install_dir: /opt/fedcloudclient  # other files in it are removed
# Verified packages, on the controller.
fedcloud_client_cache_dir: >-
  {{ vault_cache_dir | default((lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or '~/.cache' | expanduser) ~ '/egi-secrets')
  }}/fedcloud_client
fedcloud_client_verify_service: true  # connect to the service from the VM at the end
