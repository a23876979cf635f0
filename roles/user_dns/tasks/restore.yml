# Replaces the database with the dump user_dns_dump.
- name: List the dumps
  ansible.builtin.command:
    argv: [/usr/local/sbin/user-dns-dump, --list]
  register: __user_dns_dumps
  changed_when: false
  check_mode: false
  when: user_dns_dump | length == 0

- name: Check that a dump is selected
  ansible.builtin.fail:
    msg: |-
      Choose a dump with -e dump=<name>. Each name has the time in UTC, and the number of hosts. Nothing was changed.
      {{ __user_dns_dumps.stdout }}
      {{ __user_dns_dumps.stderr_lines[-1:] | join }}
  when: user_dns_dump | length == 0

- name: Copy the dump from the controller
  ansible.builtin.copy:
    src: "{{ __user_dns_dump_file }}"
    dest: "/var/backups/dyndns/{{ user_dns_dump | basename }}"
    owner: dyndns
    group: dyndns
    mode: "0600"
  when: __user_dns_dump_file is file

- name: Download the dump from remote storage
  ansible.builtin.shell: >-
    /usr/local/sbin/user-dns-dump --fetch {{ user_dns_dump | basename | quote }}
    || { echo 'The dump was not found. Without -e dump=, this playbook lists them. Nothing was changed.' >&2; exit 1; }
  changed_when: true

- name: Copy the list of blocked users from the cluster, before the restored host secrets become valid
  ansible.builtin.import_tasks: copy-blocks.yml

- name: Replace the database
  ansible.builtin.command:
    argv: >-
      {{ ['/usr/local/sbin/user-dns-restore', user_dns_dump | basename]
         + (['--accept-data-loss'] if accept_data_loss | default(false) | egi.secrets.boolean else []) }}
  register: __user_dns_restored
  changed_when: true

- name: Show the names of both dumps
  egi.secrets.show:
    msg: "{{ __user_dns_restored.stdout_lines | default([]) }}"
