- name: Wait for the checker's first check
  ansible.builtin.command:
    argv: [runuser, -u, endpoint-failover, --, /usr/local/bin/endpoint-failover, status, --json]
  register: __endpoint_failover_first_status
  changed_when: false
  failed_when: false  # the command fails until the first check has run; the next task reports a missing check
  check_mode: false
  until: (__endpoint_failover_first_status | egi.secrets.judge_first_check).made
  retries: 90
  delay: 1
  when:
    - endpoint_failover_verify | egi.secrets.boolean
    - __host_program_has_login  # a checker cannot run without credentials
    - __endpoint_failover_changed or not ansible_check_mode

- name: Check that the checker runs
  egi.secrets.validate:
    what: [checker.running]
  when: __endpoint_failover_first_status is not skipped

# The checker that starts first raises alarms about the others until it reads their reports.
- name: Wait until this checker has the reports of the others
  ansible.builtin.raw: "{{ __endpoint_failover_status_command }}"
  vars: { ansible_ssh_use_tty: false }
  register: __endpoint_failover_joined_status
  changed_when: false
  failed_when: false  # a checker that does not report must not stop the deployment of the others; show_status lists it
  until: >-
    (__endpoint_failover_joined_status
     | egi.secrets.judge_first_check(ansible_play_hosts | map('extract', hostvars, 'site_name'))).unheard == []
  retries: 30
  delay: 2
  when:
    - endpoint_failover_verify | egi.secrets.boolean
    - __endpoint_failover_first_status is not skipped and __endpoint_failover_changed

- name: Send a test update to the DynDNS service
  ansible.builtin.command:
    argv: [/usr/local/bin/endpoint-failover, try-dyndns]
  register: endpoint_failover_dyndns_trial
  changed_when: false
  failed_when: false  # the next task warns
  when: __endpoint_failover_first_status is not skipped and not ansible_check_mode

- name: Check that the checkers can update the generic names
  egi.secrets.validate:
    what: [checker.updates]
  run_once: true
  when: __endpoint_failover_first_status is not skipped and not ansible_check_mode

# The checker that start-run.yml has started ends after a few minutes. Last, because cron starts jobs only at the full minute.
- name: Check that cron starts the checker
  ansible.builtin.include_tasks: verify-cron.yml
  when:
    - endpoint_failover_verify | egi.secrets.boolean and not ansible_check_mode
    - __endpoint_failover_cron_changed
