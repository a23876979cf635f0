- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host

- name: Check that the host has no other server
  ansible.builtin.import_tasks: check-identity.yml
