# For show_status, which must not fail.
- name: Read when the legacy logins were last used
  ansible.builtin.import_tasks: read-uses.yml

- name: Read which legacy logins are still enabled
  egi.secrets.read_old_access:
    uses: "{{ __migration_known_uses }}"
    until: "{{ migration_until | string }}"
    timeout: 2
  run_once: true
  register: __migration_open
  failed_when: false  # the status lists the error as a problem
  when: vault_cluster_can_ask

- name: Set the notes and problems for the status
  ansible.builtin.set_fact:
    migration_old_access:
      todo: "{{ __migration_open.todo | default([__migration_open.msg] if 'msg' in __migration_open else []) }}"
      notes: "{{ __migration_open.notes | default([__migration_not_read]) + __migration_uses_note }}"
  run_once: true
