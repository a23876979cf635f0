- name: Install BIND
  ansible.builtin.import_tasks: install.yml

- name: Write the configuration
  egi.secrets.host_files:
    files:
      - path: /etc/bind/named.conf
        secret_content: "{{ lookup('ansible.builtin.template', 'named.conf.j2') }}"
        group: bind
        mode: "0640"
        validate: [[named-checkconf, "%s"]]
  register: __dns_server_configured
  when: __dns_server_installed or not ansible_check_mode

- name: Create missing zones on the primary
  ansible.builtin.include_tasks: create-zone.yml
  loop: "{{ __dns_server_missing_zones }}"
  loop_control:
    loop_var: dns_zone

- name: Start the server, and load the configuration
  ansible.builtin.import_tasks: service.yml

- name: Limit connections for each client address
  ansible.builtin.include_role:
    name: connection_limit
  vars:
    connection_limit_service: dns
    connection_limit_port: 53
    connection_limit_exempt: "{{ __dns_server_exempt }}"

- name: Update the NS records, the aliases and the declared records on the primary
  egi.secrets.pipelined:
    module: community.general.nsupdate  # this module keeps key_secret out of the log
    options: "{{ item | combine(__dns_server_login) }}"
  vars:
    __dns_server_login: { server: 127.0.0.1, key_name: operator, key_secret: "{{ __dns_server_operator_key }}", key_algorithm: hmac-sha512 }
  loop: "{{ __dns_server_records or [] }}"
  loop_control: { label: "{{ item.record }} {{ item.type }} {{ item.state | default('present') }}" }
  when: __dns_server_is_primary and not ansible_check_mode

- name: Wait until the server answers for its zones
  ansible.builtin.command:
    argv: [dig, +time=1, +tries=1, +norecurse, +noall, +comments, +answer, "@{{ dns_server_address }}", "{{ item }}", SOA]
  register: __dns_server_answer
  changed_when: false
  check_mode: false
  until: "' aa' in __dns_server_answer.stdout and 'SOA' in __dns_server_answer.stdout"
  retries: 60
  delay: 1
  loop: "{{ __dns_server_zone_names }}"
  when: not ansible_check_mode
