# A handler would be lost if the run is interrupted after it has written the unit.
- name: Check whether the unit has changed since the server started
  ansible.builtin.shell: |
    started=$(systemctl show --timestamp=us+utc --property=ExecMainStartTimestamp --value named.service)
    find /etc/systemd/system/named.service.d/hardening.conf -newermt "$started"
    test "$(systemctl show --property=NeedDaemonReload --value named.service)" = no || echo 'systemd has the old unit'
  register: __dns_server_unit
  changed_when: false

- name: Start the server
  ansible.builtin.systemd_service:
    name: named.service
    enabled: true
    state: "{{ 'restarted' if __dns_server_unit.stdout else 'started' }}"
    daemon_reload: "{{ __dns_server_unit.stdout | length > 0 }}"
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
