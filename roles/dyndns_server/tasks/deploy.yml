- name: Install the packages, the program, the units and the certificate
  ansible.builtin.import_tasks: install.yml

- name: Write the additions to nsupdate.info, the settings, and the units and commands for dumps
  egi.secrets.host_files:
    files:
      - path: /usr/local/lib/dyndns/dyndns_urls.py
        content: "{{ lookup('ansible.builtin.file', 'dyndns_urls.py', rstrip=false) }}"
      - path: /usr/local/lib/dyndns/dyndns_declare.py
        content: "{{ lookup('ansible.builtin.file', 'dyndns_declare.py', rstrip=false) }}"
      - path: /usr/local/lib/dyndns/dyndns_gunicorn.py
        content: "{{ lookup('ansible.builtin.file', 'dyndns_gunicorn.py', rstrip=false) }}"
      - path: /usr/local/lib/dyndns/dyndns_settings.py
        content: "{{ lookup('ansible.builtin.template', 'settings.py.j2') }}"
      - path: /etc/systemd/system/dyndns-dump.service
        content: "{{ lookup('ansible.builtin.template', 'dump.service.j2') }}"
      - path: /etc/systemd/system/dyndns-dump.timer
        content: "{{ lookup('ansible.builtin.template', 'dump.timer.j2') }}"
      - path: /etc/dyndns/dump.conf
        content: |
          keep={{ dyndns_server_dumps | egi.secrets.integer }}
      - path: /usr/local/sbin/dyndns-dump
        content: "{{ lookup('ansible.builtin.file', 'dyndns-dump', rstrip=false) }}"
        mode: "0755"
      - path: /usr/local/sbin/dyndns-restore
        content: "{{ lookup('ansible.builtin.file', 'dyndns-restore', rstrip=false) }}"
        mode: "0755"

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

- name: Limit connections for each client address
  ansible.builtin.include_role:
    name: connection_limit
  vars:
    connection_limit_service: dyndns
    connection_limit_port: "{{ dyndns_server_port }}"
    connection_limit_exempt: "{{ dyndns_server_rate_limit_exempt }}"

- name: Start the services, and verify the server's response and certificate
  ansible.builtin.import_tasks: start.yml
