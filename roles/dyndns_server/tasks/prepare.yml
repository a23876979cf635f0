# The role user_dns imports this file too, like install.yml, database.yml, service.yml and verify.yml.
- name: Write the directories and the units, and select the installed version of the program
  egi.secrets.host_files:
    files:
      - { path: /etc/egi-secrets-version, content: "{{ lookup('egi.secrets.version') }}\n" }
      - { path: /usr/local/lib/dyndns, state: directory }
      - { path: /etc/systemd/system/nginx.service.d, state: directory }
      - { path: /etc/dyndns, state: directory, group: dyndns, mode: "0750" }
      - { path: /var/backups/dyndns, state: directory, owner: dyndns, mode: "0700" }
      - path: /etc/systemd/system/dyndns.service
        content: "{{ lookup('ansible.builtin.template', 'dyndns.service.j2') }}"
      - path: /etc/systemd/system/nginx.service.d/dyndns.conf
        content: "{{ lookup('ansible.builtin.template', 'nginx-unit.conf.j2') }}"
      - { path: "{{ __dyndns_server_current | normpath }}", state: link, target: "{{ python_environment_home | basename }}" }

- name: Repair the owner of the user's files
  ansible.builtin.import_role:
    name: host_program
    tasks_from: repair-owner
  vars:
    __host_program_spec: { user: { name: dyndns }, owned: [/var/backups/dyndns] }
  when: not __dyndns_server_state.owns_all

- name: Write the certificate and the key
  egi.secrets.host_files:
    files:
      - path: /etc/dyndns/server.crt
        content: "{{ lookup('egi.secrets.pem', dyndns_server_certificate_file, variable='dyndns_server_certificate_file') }}"
      - path: /etc/dyndns/server.key
        secret_content: "{{ __dyndns_server_key }}"
        mode: "0600"
  no_log: "{{ hide_secrets }}"
  when: __dyndns_server_installed or not ansible_check_mode

- name: Write the configuration of nginx
  egi.secrets.host_files:
    files:
      - path: /etc/nginx/nginx.conf
        content: "{{ lookup('ansible.builtin.template', 'nginx.conf.j2') }}"
        validate: [[nginx, -t, -q, -c, "%s"]]
  when: not (ansible_check_mode and __dyndns_server_nginx_package is changed)

- name: Create Django's secret key
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - umask 077 && head -c 48 /dev/urandom | base64 -w 0 > "$0.part" && chgrp "$1" "$0.part" && chmod 640 "$0.part" && mv "$0.part" "$0"
      - /etc/dyndns/secret-key
      - dyndns
    creates: /etc/dyndns/secret-key
  when: "'/etc/dyndns/secret-key' not in __dyndns_server_state.present"
