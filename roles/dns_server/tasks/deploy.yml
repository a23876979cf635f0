- name: Harden the unit before its first start
  egi.secrets.host_files:
    files:
      - { path: /etc/egi-secrets-version, content: "{{ lookup('egi.secrets.version') }}\n" }
      - { path: /etc/systemd/system/named.service.d, state: directory }
      - path: /etc/systemd/system/named.service.d/hardening.conf
        content: "{{ lookup('ansible.builtin.template', 'hardening.conf.j2') }}"

- name: Install missing packages
  egi.secrets.packages:
    names: [bind9, bind9-dnsutils, python3-dnspython, time-daemon]
  register: __dns_server_packages

- name: Read this role's TSIG key
  ansible.builtin.slurp:
    src: /etc/bind/operator.key
    armor: false
  register: __dns_server_key_file
  failed_when: false  # the next task creates it
  no_log: "{{ hide_secrets }}"
  when: __dns_server_is_primary

- name: Create this role's TSIG key
  ansible.builtin.include_tasks: create-key.yml
  when: __dns_server_is_primary and __dns_server_key_file.content is undefined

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

- name: Start the server, or restart it with a changed unit
  egi.secrets.units:
    units: [{ name: named.service, files: [/etc/systemd/system/named.service.d/hardening.conf] }]
  throttle: 1  # one server at a time, so that the others answer

# This always runs, because the times of the files do not show whether BIND has accepted them. It also waits until BIND responds.
- name: Load the configuration
  ansible.builtin.command:
    argv: [rndc, reconfig]
  changed_when: __dns_server_configured is changed or __dns_server_missing_zones | length > 0
  until: _task.result is succeeded
  retries: 30
  delay: 1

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
    argv: >-
      {{ ['dig', '+time=1', '+tries=1', '+norecurse', '+noall', '+comments', '+answer', '@' ~ dns_server_address]
         + __dns_server_zone_names | product(['SOA']) | flatten }}
  changed_when: false
  check_mode: false
  until: _task.result.stdout | regex_findall('flags:[a-z ]* aa[ ;].* ANSWER. 1,') | length == __dns_server_zone_names | length
  retries: 60
  delay: 1
  when: not ansible_check_mode and __dns_server_zone_names | length > 0
