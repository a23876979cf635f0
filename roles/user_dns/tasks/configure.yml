- name: Install rclone
  egi.secrets.packages:
    names: [rclone, ca-certificates, openssl]

- name: Write the app, its commands and its settings
  egi.secrets.host_files:
    files: "{{ __user_dns_directories + __user_dns_app + __user_dns_commands + __user_dns_configuration }}"
  vars:
    __user_dns_tree: "{{ query('community.general.filetree', __user_dns_files) | rejectattr('path', 'search', '__pycache__') }}"
    __user_dns_directories:
      - { path: /usr/local/lib/dyndns/user_dns, state: directory }
      - { path: /usr/local/lib/dyndns/user_dns/migrations, state: directory }
      - { path: /usr/local/lib/dyndns/user_dns/templates, state: directory }
      - { path: /usr/local/lib/dyndns/user_dns/templates/user_dns, state: directory }
      - { path: /var/lib/dyndns, state: directory, owner: dyndns }
      - { path: /var/lib/secrets-metrics, state: directory }
      - { path: /var/lib/secrets-metrics/user-dns, state: directory, owner: dyndns }
    __user_dns_app: >-
      {{ 'roles/user_dns/files' | egi.secrets.package_files('/usr/local/lib/dyndns',
           __user_dns_tree | selectattr('state', 'eq', 'file') | map(attribute='path') | select('search', '[.](py|html|css)$') | sort) }}
    __user_dns_commands:
      - { path: /usr/local/sbin/user-dns, content: "{{ lookup('ansible.builtin.file', 'user-dns', rstrip=false) }}", mode: "0755" }
      - path: /usr/local/sbin/user-dns-restore
        content: "{{ lookup('ansible.builtin.file', 'user-dns-restore', rstrip=false) }}"
        mode: "0755"
      - path: /etc/dyndns/dump.conf  # before the command that reads it
        content: |
          copy_to={{ user_dns_copy_to | quote }}
      - "{{ 'plugins/module_utils/programs/backup' | egi.secrets.package_files('/usr/local/lib/dyndns', ['rclone.py']) | first }}"
      - path: /usr/local/sbin/user-dns-dump
        content: "{{ lookup('ansible.builtin.file', 'user-dns-dump', rstrip=false) }}"
        mode: "0755"
      - path: /usr/local/sbin/user-dns-status
        content: "{{ lookup('ansible.builtin.file', 'user-dns-status', rstrip=false) }}"
        mode: "0755"
    __user_dns_configuration:
      - { path: /etc/dyndns/settings.json, secret_content: "{{ __user_dns_settings | to_nice_json }}", group: dyndns, mode: "0640" }
      - path: /etc/dyndns/rclone.conf
        secret_content: "{{ user_dns_rclone_config | egi.secrets.rclone_config }}"
        group: dyndns
        mode: "0640"
      - >-
        {{ {'path': __user_dns_trusted, 'content': lookup('egi.secrets.pem', user_dns_ca_file, variable='user_dns_ca_file')}
           if user_dns_ca_file else {'path': __user_dns_trusted, 'state': 'absent'} }}
  when: not (ansible_check_mode and python_environment_check is changed)

- name: Repair the owner of the user's files
  ansible.builtin.import_role:
    name: host_program
    tasks_from: repair-owner
  vars:
    __host_program_spec: { user: { name: dyndns }, owned: [/var/lib/dyndns, /var/lib/secrets-metrics/user-dns] }

# This always runs, because an interrupted run may have written the file without updating the list.
- name: Update the host's list of CAs
  ansible.builtin.command: update-ca-certificates
  changed_when: false  # the task before shows the change

- name: Write the units of the jobs
  egi.secrets.host_files:
    files:
      - path: /etc/systemd/system/{{ item }}.service
        content: "{{ lookup('ansible.builtin.template', 'job.service.j2') }}"
      - path: /etc/systemd/system/{{ item }}.timer
        content: "{{ lookup('ansible.builtin.template', 'job.timer.j2') }}"
  loop: "{{ __user_dns_jobs | list }}"

- name: Create the key of the ACME account
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - umask 077 && openssl genrsa -out "$0.part" 3072 && chgrp dyndns "$0.part" && chmod 640 "$0.part" && mv "$0.part" "$0"
      - /etc/dyndns/acme-account.key
    creates: /etc/dyndns/acme-account.key
