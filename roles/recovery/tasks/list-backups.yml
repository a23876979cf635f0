- name: Find the hosts that are down or hang
  ansible.builtin.import_role:
    name: reachability
    tasks_from: find

- name: Read the state of the backups
  ansible.builtin.import_role:
    name: backup
    tasks_from: read-status
