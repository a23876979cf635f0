# The role user_dns imports this file too, like install.yml, database.yml, service.yml and verify.yml.
- name: Create the directories
  ansible.builtin.file:
    path: "{{ item.path }}"
    state: directory
    owner: "{{ item.owner }}"
    group: "{{ item.group }}"
    mode: "{{ item.mode }}"
  loop:
    - { path: /usr/local/lib/dyndns, owner: root, group: root, mode: "0755" }
    - { path: /etc/systemd/system/nginx.service.d, owner: root, group: root, mode: "0755" }
    - { path: /etc/dyndns, owner: root, group: dyndns, mode: "0750" }
    - { path: /var/backups/dyndns, owner: dyndns, group: root, mode: "0700" }
  loop_control: { label: "{{ item.path }}" }

- name: Write the units
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "/etc/systemd/system/{{ item.dest }}"
    owner: root
    group: root
    mode: "0644"
  loop:
    - { src: dyndns.service.j2, dest: dyndns.service }
    - { src: nginx-unit.conf.j2, dest: nginx.service.d/dyndns.conf }
  loop_control: { label: "{{ item.dest }}" }

- name: Select the installed version of the program
  ansible.builtin.file:
    path: "{{ __dyndns_server_current }}"
    src: "{{ python_environment_home | basename }}"
    state: link
    follow: false
  when: __dyndns_server_installed or not ansible_check_mode

- name: Write the certificate and the key
  egi.secrets.host_files:
    files:
      - path: /etc/dyndns/server.crt
        content: "{{ lookup('egi.secrets.pem', dyndns_server_certificate_file, variable='dyndns_server_certificate_file') }}"
      - path: /etc/dyndns/server.key
        secret_content: "{{ __dyndns_server_key }}"
        mode: "0600"
  no_log: "{{ hide_secrets }}"
  register: __dyndns_server_tls
  when: __dyndns_server_installed or not ansible_check_mode

- name: Write the configuration of nginx
  ansible.builtin.template:
    src: nginx.conf.j2
    dest: /etc/nginx/nginx.conf
    owner: root
    group: root
    mode: "0644"
    validate: nginx -t -q -c %s
  register: __dyndns_server_nginx
  when: ansible_facts.packages.nginx is defined or not ansible_check_mode

- name: Create Django's secret key
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - umask 077 && head -c 48 /dev/urandom | base64 -w 0 > "$0.part" && chgrp "$1" "$0.part" && chmod 640 "$0.part" && mv "$0.part" "$0"
      - /etc/dyndns/secret-key
      - dyndns
    creates: /etc/dyndns/secret-key
