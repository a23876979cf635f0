- name: Revoke the old tokens and lockers, and delete the old logins, roles, policies and groups
  egi.secrets.migration:
    step: close_old_access
  run_once: true
  register: __migration_closed

- name: Stop noting their use
  ansible.builtin.import_tasks: stop-watching.yml

- name: Report what was closed
  egi.secrets.show:
    msg: "{{ __migration_closed.message }}"
  run_once: true
