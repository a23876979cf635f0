- name: Find the hosts that are down or hang
  ansible.builtin.import_role:
    name: reachability
    tasks_from: find

- name: Read the state of the backups
  ansible.builtin.import_role:
    name: backup
    tasks_from: read-status

# The program may fail, or lack the permission to read its files. plugins/plugin_utils/recovery/survivors.py judges the results.
- name: Look for backups that the program has not listed
  block:
    - name: List the files of the backups
      ansible.builtin.raw: env LC_ALL=C ls -1 {{ backup_directory | quote }}/  # a new host may have no Python
      register: __recovery_backup_files
      changed_when: false
      failed_when: false  # a new host has no such directory
      check_mode: false
      ignore_unreachable: true
      timeout: 60
      when: backup_status.rc is defined  # otherwise the host is down, sudo has failed, or the disk hangs
  rescue:
    - name: Continue with the files of the other hosts
      ansible.builtin.meta: noop
