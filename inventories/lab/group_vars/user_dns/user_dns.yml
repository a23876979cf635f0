user_dns_name: "{{ inventory_hostname }}.{{ lab_zone }}"
user_dns_certificate_file: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.crt"
user_dns_key_file: "{{ lab_state_dir }}/tls/{{ inventory_hostname }}.key"
user_dns_ca_file: "{{ lab_state_dir }}/ca/ca.crt"
user_dns_domains: >-
  {{ lab_user_domains | map('combine', {'primary': hostvars['ns-iisas'].lab_ip, 'secondaries': [hostvars['ns-ifca'].lab_ip]}) }}
user_dns_update_keys: "{{ lab_user_keys }}"
user_dns_rate_limit_exempt: ["{{ lab_subnet }}.1"]  # this machine, which runs the tests

user_dns_issuer: "https://checkin.{{ lab_zone }}/auth/realms/egi"
user_dns_client_ids: [fedcloud-cli]
user_dns_web_client_id: user-dns
user_dns_web_client_secret: "{{ lab_user_web_secret }}"

# playbooks/lab/outside.yml installs the CA and the store for dumps.
user_dns_acme_directory: "https://checkin.{{ lab_zone }}:14000/dir"
user_dns_acme_eab_kid: user-dns
user_dns_acme_eab_key: "{{ lab_user_acme_key }}"
user_dns_certificates_per_domain: 50  # as with Let's Encrypt
user_dns_copy_to: store:user-dns
user_dns_rclone_config: |
  [store]
  type = webdav
  url = https://checkin.{{ lab_zone }}:8443
  headers = Authorization,Basic {{ ('dumps:' ~ lab_user_dumps_password) | b64encode }}
