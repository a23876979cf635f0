# Changes nothing.
- name: Validate the settings of the monitoring
  egi.secrets.validate:
    what: [monitoring.metrics, monitoring.heartbeats, monitoring.mutes, monitoring.audit_host]
    note: See docs/monitoring.md and docs/audit.md. Nothing was changed.
  any_errors_fatal: true

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host
