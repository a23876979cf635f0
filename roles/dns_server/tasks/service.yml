# Read from systemd, because an interrupted run can have written the unit without a restart.
- name: Check whether the unit has changed since the server started
  ansible.builtin.command:
    argv: [systemctl, show, --property=NeedDaemonReload, --value, named.service]
  register: __dns_server_unit
  changed_when: false
  check_mode: false

- name: Start the server
  ansible.builtin.systemd_service:
    name: named.service
    enabled: true
    state: "{{ 'restarted' if __dns_server_unit.stdout == 'yes' else 'started' }}"
    daemon_reload: "{{ __dns_server_unit.stdout == 'yes' }}"
  throttle: 1  # one server at a time, so that the others answer
  when: __dns_server_installed or not ansible_check_mode

# In each run, because an interrupted one can have written the configuration without loading it.
- name: Load the configuration
  ansible.builtin.command:
    argv: [rndc, reconfig]
  changed_when: __dns_server_configured is changed or __dns_server_missing_zones | length > 0
  register: __dns_server_reconfigured
  until: __dns_server_reconfigured is succeeded
  retries: 30
  delay: 1
