dns_server_address: "{{ lab_ip }}"
dns_server_name: "{{ inventory_hostname }}.{{ lab_zone }}"
dns_server_contact: "hostmaster.{{ lab_zone }}"
dns_server_zones: >-
  {{ lab_generic_zones + lab_user_zones | map('community.general.dict_kv', 'name') | map('combine', {'for_users': true}) | list }}
lab_generic_zones:
  - name: services.lab.test
    names: [vault.services.lab.test]
  - name: egi.lab.test
    names: [secrets.egi.lab.test]
dns_server_update_keys: "{{ lab_update_keys | combine(lab_user_keys) }}"
dns_server_transfer_key: "{{ lab_transfer_key }}"
dns_server_rate_limit_exempt: "{{ lab_checkers + ((groups['dyndns'] + lab_user_hosts) | map('extract', hostvars, 'lab_ip') | list) }}"
