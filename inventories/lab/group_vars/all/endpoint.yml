# The generic names of the service. Each is an A record, which the checkers move to the first candidate that serves. IISAS is not a
# candidate, because the DynDNS server is there: if the site fails, names could not leave it.
endpoint_names:
  - name: vault.services.lab.test
    zone: services.lab.test
    port: 8200
    candidates: [infn, ifca]  # sites, first choice first
  - name: secrets.egi.lab.test
    zone: egi.lab.test
    port: 443
    candidates: [ifca, infn]
lab_moved_names: "{{ endpoint_names | rejectattr('alias_of', 'defined') }}"
lab_zones: "{{ endpoint_names | selectattr('zone', 'defined') | map(attribute='zone') | unique }}"
# Host secrets of the names at the DynDNS server, and TSIG keys. The files are encrypted with ansible-vault.
endpoint_secrets: "{{ lab_moved_names | map(attribute='name') | egi.secrets.secrets_of(lab_state_dir ~ '/dyndns/%s.secret') }}"
# Clients without a rate limit: the nodes, and this machine, which runs the tests.
lab_checkers: "{{ groups['vault'] | map('extract', hostvars, 'vault_peer_addresses') | flatten + [lab_subnet ~ '.1'] }}"
lab_update_keys: "{{ lab_zones | egi.secrets.secrets_of(lab_state_dir ~ '/dns/update-%s.key') }}"  # zone → base64
lab_transfer_key: "{{ ['transfer'] | egi.secrets.secrets_of(lab_state_dir ~ '/dns/%s.key') | dict2items | map(attribute='value') | first }}"
lab_host_secret_files: >-
  {{ lab_moved_names | map(attribute='name') | map('regex_replace', '^(.*)$', lab_state_dir ~ '/dyndns/\1.secret') }}
lab_dns_key_files: >-
  {{ (lab_zones | map('regex_replace', '^', 'update-') | list + ['transfer']
      + lab_user_secret_names | map('regex_replace', '^', 'users-') | list)
     | map('regex_replace', '^(.*)$', lab_state_dir ~ '/dns/\1.key') }}
