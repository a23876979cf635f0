- name: Install the packages and the program
  ansible.builtin.import_tasks: install.yml

- name: Write the units, the certificate and the configuration of nginx
  ansible.builtin.import_tasks: prepare.yml

- name: Write the configuration
  ansible.builtin.import_tasks: configure.yml

- name: Create the database
  ansible.builtin.import_tasks: database.yml

- name: Configure domains, hosts and host secrets
  egi.secrets.pipelined:
    module: ansible.builtin.command
    options:
      argv: >-
        {{ __dyndns_server_manage + ['/usr/local/lib/dyndns/dyndns_declare.py'] + (['--check'] if ansible_check_mode else []) }}
      stdin: "{{ __dyndns_server_declaration | to_json }}"
      chdir: /
  register: __dyndns_server_declared
  changed_when: (__dyndns_server_declared.stdout | from_json).changed | length > 0
  check_mode: false
  no_log: "{{ hide_secrets }}"
  when: __dyndns_server_installed or not ansible_check_mode

- name: Show changes and problems
  ansible.builtin.debug:
    msg: "{{ (__dyndns_server_result.changed | map('regex_replace', '^', 'changed: ') | list) + __dyndns_server_result.notes }}"
  vars:
    __dyndns_server_result: "{{ __dyndns_server_declared.stdout | from_json }}"
  when:
    - __dyndns_server_declared is not skipped
    - (__dyndns_server_result.changed + __dyndns_server_result.notes) | length > 0

- name: Start the services
  ansible.builtin.import_tasks: service.yml

- name: Limit connections for each client address
  ansible.builtin.include_role:
    name: connection_limit
  vars:
    connection_limit_service: dyndns
    connection_limit_port: "{{ dyndns_server_port }}"
    connection_limit_exempt: "{{ dyndns_server_rate_limit_exempt }}"

- name: Verify the server's response and certificate
  ansible.builtin.import_tasks: verify.yml
