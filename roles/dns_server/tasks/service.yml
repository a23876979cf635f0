- name: Start the server, or restart it with a changed unit
  egi.secrets.units:
    units: [{ name: named.service, files: [/etc/systemd/system/named.service.d/hardening.conf] }]
  throttle: 1  # one server at a time, so that the others answer

# This always runs, because the times of the files do not show whether BIND has accepted them. It also waits until BIND responds.
- name: Load the configuration
  ansible.builtin.command:
    argv: [rndc, reconfig]
  changed_when: __dns_server_configured is changed or __dns_server_missing_zones | length > 0
  register: __dns_server_reconfigured
  until: __dns_server_reconfigured is succeeded
  retries: 30
  delay: 1
