dns_server_address: "{{ lab_ip }}"
dns_server_name: "{{ inventory_hostname }}.{{ lab_zone }}"
dns_server_contact: "hostmaster.{{ lab_zone }}"
dns_server_zones: >-
  {{ lab_generic_zones + dict(lab_user_zones | product([true])) | dict2items(key_name='name', value_name='for_users') }}
lab_generic_zones:
  - name: services.lab.test
    names: [vault.services.lab.test]
  - name: egi.lab.test
    names: [secrets.egi.lab.test]
dns_server_update_keys: "{{ lab_update_keys | combine(lab_user_keys) }}"
dns_server_transfer_key: "{{ lab_transfer_key }}"
dns_server_rate_limit_exempt: "{{ lab_checkers + ((groups['dyndns'] + lab_user_hosts) | map('extract', hostvars, 'lab_ip') | list) }}"
