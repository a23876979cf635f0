dyndns_server_name: "{{ inventory_hostname }}.{{ lab_zone }}"
dyndns_server_certificate_file: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.crt"
dyndns_server_key_file: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.key"
# Like EGI's service, query the secondary for the current address.
dyndns_server_domains:
  - name: services.lab.test
    primary: "{{ hostvars['ns-iisas'].lab_ip }}"
    secondary: "{{ hostvars['ns-ifca'].lab_ip }}"
    hosts: [vault.services.lab.test]
  - name: egi.lab.test
    primary: "{{ hostvars['ns-iisas'].lab_ip }}"
    secondary: "{{ hostvars['ns-ifca'].lab_ip }}"
    hosts: [secrets.egi.lab.test]
dyndns_server_rate_limit_exempt: "{{ lab_checkers }}"
dyndns_server_update_keys: "{{ lab_update_keys }}"
dyndns_server_secrets: "{{ endpoint_secrets }}"
