# Does not wait for the check. A checker that is not reached runs its next check within 30 s anyway.
- name: Trigger a check
  ansible.builtin.raw: /usr/local/bin/endpoint-failover nudge
  changed_when: false
  failed_when: false  # a host without a running checker
  check_mode: false
  ignore_unreachable: true
  run_once: "{{ not __endpoint_failover_enabled }}"  # without checkers, skip it once and not for each host
  when: __endpoint_failover_enabled and __endpoint_failover_reached
