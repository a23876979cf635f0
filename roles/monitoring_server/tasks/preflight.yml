# Changes nothing, and needs no cluster.
- name: Validate the settings of Prometheus and Alertmanager
  egi.secrets.validate:
    what: [monitoring.prometheus, monitoring.alertmanager]
    note: Nothing was changed.

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host
