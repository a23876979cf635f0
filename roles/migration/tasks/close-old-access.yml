- name: Read which clients have logged in
  ansible.builtin.import_tasks: read-uses.yml

- name: Revoke the old tokens and lockers, and delete the old logins, roles, policies and groups
  egi.secrets.migration:
    step: close_old_access
    uses: "{{ __migration_known_uses }}"
    shut_out: "{{ migration_shut_out | default(false) | egi.secrets.boolean }}"
  run_once: true
  register: __migration_closed

- name: Stop noting their use
  ansible.builtin.import_tasks: stop-watching.yml

- name: Report what was closed
  egi.secrets.show:
    msg: "{{ [__migration_closed.message] + (__migration_unknown_uses if __migration_closed is changed else []) }}"
  run_once: true
