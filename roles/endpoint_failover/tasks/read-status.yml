# Reads only. Hosts that are down or have no checker give no report. On a terminal, `raw` would mix messages of sudo into the report.
- name: Trigger a check, and read the checker's report
  ansible.builtin.raw: "{{ __endpoint_failover_status_command }}"
  vars: { ansible_ssh_use_tty: false }
  register: endpoint_failover_status
  changed_when: false
  failed_when: false  # it ends with an error if the checker makes no checks
  check_mode: false
  ignore_unreachable: true
  run_once: "{{ not __endpoint_failover_enabled }}"  # without checkers, skip it once and not for each host
  when: __endpoint_failover_enabled and __endpoint_failover_reached
