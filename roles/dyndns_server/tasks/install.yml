# The role user_dns imports this file too, like database.yml and start.yml.
- name: Install PostgreSQL
  egi.secrets.packages:
    names: [postgresql, time-daemon]

- name: Install nginx, without starting Debian's example site
  egi.secrets.packages:
    names: [nginx]
    start_services: false
  register: __dyndns_server_nginx_package

# The tasks for the account, the owners and the key run only if this read shows a need.
- name: Read the service's account and the owner of its files
  egi.secrets.program_state:
    library: /usr/local/lib/dyndns
    user: dyndns
    owned: [/var/backups/dyndns]
    paths: [/etc/dyndns/secret-key]
  register: __dyndns_server_state

- name: Create the service's account
  ansible.builtin.include_tasks: account.yml
  when: __dyndns_server_state.account != __dyndns_server_account

- name: Install the program
  ansible.builtin.include_role:
    name: python_environment
  vars:
    python_environment_dir: "{{ dyndns_server_install_dir }}"
    python_environment_requirements: "{{ __dyndns_server_requirements }}"
    python_environment_cache_dir: "{{ dyndns_server_cache_dir }}"
    python_environment_source_packages: [nsupdate, django-referrer-policy]  # packages without wheels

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
