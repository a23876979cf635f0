- name: Read when the legacy logins were last used
  ansible.builtin.slurp:
    src: /var/lib/secrets-migration-uses/uses.json
    armor: false
  register: __migration_uses
  failed_when: false  # the callers name the nodes without this file
  any_errors_fatal: false
  ignore_unreachable: true
  when: not vault_server_report.unreachable | default(false)
