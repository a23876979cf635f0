# For old hosts. A script that still has a valid host secret could move the names back.
- name: Find scripts that update DNS names
  ansible.builtin.find:
    paths: [/etc, /home, /opt, /root, /usr/local, /var/spool/cron]
    recurse: true
    hidden: true
    size: -64k
    contains: nic/update
    read_whole_file: true
  register: __migration_found

- name: Read the scripts
  ansible.builtin.slurp:
    src: "{{ item }}"
  loop: "{{ __migration_found.files | map(attribute='path') }}"
  register: __migration_scripts
  no_log: "{{ hide_secrets }}"

- name: Refuse a script that has a host secret of the inventory
  ansible.builtin.assert:
    that: __migration_old_scripts | length == 0
    fail_msg: >-
      {{ __migration_old_scripts | join(', ') }} on {{ inventory_hostname }} has a host secret of endpoint_secrets, and could move the names
      back. Generate a new secret for each name at the DynDNS service, and put it into endpoint_secrets. Nothing was changed.
    quiet: true
