- name: Remove the jobs that enforce the storage limits
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec:
      units: [secrets-budgets.timer, secrets-audit-limit.timer, secrets-budgets.service, secrets-audit-limit.service]
      paths:
        - /etc/rsyslog.d/49-secrets-audit.conf
        - /etc/rsyslog.d/zz-secrets-audit.conf
        - /var/lib/secrets-metrics/budgets
        - /var/lib/secrets-metrics/audit-limit
        - "{{ __storage_limits_state_dir }}"
