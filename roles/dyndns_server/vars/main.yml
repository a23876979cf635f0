# Derived from the inventory and the state of the host. Do not set these variables.

# The included role python_environment reads this variable too, and has another role_path.
__dyndns_server_requirements: "{{ role_path | dirname }}/dyndns_server/files/requirements.txt"
# One directory for each version of the program and of Python. The link `current` selects one.
__dyndns_server_current: "{{ dyndns_server_install_dir }}/current"
__dyndns_server_installed: "{{ python_environment_check is not changed }}"  # whether it was installed before this run
# What dyndns.service reads at its start. The role restarts it only after a change of these.
__dyndns_server_service_files: [/etc/systemd/system/dyndns.service, /usr/local/lib/dyndns/*.py, "{{ __dyndns_server_current }}"]
__dyndns_server_first_dump: once
__dyndns_server_account:  # as the module program_state reports it
  comment: DynDNS service
  home: /nonexistent
  shell: /usr/sbin/nologin
  group: dyndns
  password: "!"

# For nginx. The role user_dns sets these, and some of the above, for its instance.
__dyndns_server_rate: 1  # requests a second from one address
__dyndns_server_locations: |
  location = /nic/update {
    limit_req zone=updates burst=50 nodelay;  # after the failure of a site, many names move at once
    include /etc/nginx/proxy_params;
    proxy_pass http://unix:/run/dyndns/gunicorn.sock;
  }
  location / {
    return 404;
  }

__dyndns_server_aliases: "{{ endpoint_names | default([]) | egi.secrets.aliases | list }}"  # never updated, so they need no secret
__dyndns_server_declaration:
  domains: "{{ dyndns_server_domains }}"
  update_keys: "{{ dict(dyndns_server_update_keys.keys() | zip(dyndns_server_update_keys.values() | map('trim'))) }}"
  aliases: "{{ __dyndns_server_aliases }}"
  secrets: "{{ dict(dyndns_server_secrets.keys() | zip(dyndns_server_secrets.values() | map('trim'))) }}"
  clear_flags: "{{ dyndns_server_clear_flags | egi.secrets.boolean }}"
__dyndns_server_manage:
  - runuser
  - -u
  - dyndns
  - --
  - env
  - PYTHONPATH=/usr/local/lib/dyndns
  - DJANGO_SETTINGS_MODULE=dyndns_settings
  - "{{ __dyndns_server_current }}/bin/python"

__dyndns_server_key: "{{ lookup('egi.secrets.pem', dyndns_server_key_file, variable='dyndns_server_key_file', key=true) }}"
# CA file of the checkers, its clients. Empty for the CAs of the operating system.
__dyndns_server_ca_file: >-
  {{ groups['vault'] | default([]) | map('extract', hostvars) | map(attribute='endpoint_failover_dyndns_ca_file', default='')
     | first | default('') }}
