- name: Write the settings and units
  egi.secrets.host_files:
    files: "{{ __dyndns_server_files + __dyndns_server_stamp }}"
  vars:
    __dyndns_server_files:
      - { path: /usr/local/lib/dyndns, state: directory }
      - path: /usr/local/lib/dyndns/dyndns_settings.py
        content: "{{ lookup('ansible.builtin.template', 'settings.py.j2') }}"
      - path: /usr/local/lib/dyndns/dyndns_urls.py
        content: "{{ lookup('ansible.builtin.file', 'dyndns_urls.py', rstrip=false) }}"
      - path: /usr/local/lib/dyndns/dyndns_declare.py
        content: "{{ lookup('ansible.builtin.file', 'dyndns_declare.py', rstrip=false) }}"
      - path: /usr/local/lib/dyndns/dyndns_gunicorn.py
        content: "{{ lookup('ansible.builtin.file', 'dyndns_gunicorn.py', rstrip=false) }}"
      - { path: /etc/dyndns, state: directory, group: dyndns, mode: "0750" }
      - { path: /var/backups/dyndns, state: directory, owner: dyndns, mode: "0700" }
      - { path: "{{ __dyndns_server_current }}", state: link, target: "{{ python_environment_home | basename }}" }
      - path: /etc/systemd/system/dyndns.service
        content: "{{ lookup('ansible.builtin.template', 'dyndns.service.j2') }}"
      - { path: /etc/systemd/system/nginx.service.d, state: directory }
      - path: /etc/systemd/system/nginx.service.d/dyndns.conf
        content: "{{ lookup('ansible.builtin.template', 'nginx-unit.conf.j2') }}"
      - path: /etc/systemd/system/dyndns-dump.service
        content: "{{ lookup('ansible.builtin.template', 'dump.service.j2') }}"
      - path: /etc/systemd/system/dyndns-dump.timer
        content: "{{ lookup('ansible.builtin.template', 'dump.timer.j2') }}"
      - path: /usr/local/sbin/dyndns-dump
        content: "{{ lookup('ansible.builtin.template', 'dump.sh.j2') }}"
        mode: "0755"
      - path: /usr/local/sbin/dyndns-restore
        content: "{{ lookup('ansible.builtin.template', 'restore.sh.j2') }}"
        mode: "0755"
    # Hash of all these files, for service.yml.
    __dyndns_server_stamp:
      - path: /usr/local/lib/dyndns/stamp
        content: "{{ __dyndns_server_files | to_json | hash('sha256') }}"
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
