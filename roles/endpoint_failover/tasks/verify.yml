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
  ansible.builtin.assert:
    that: (__endpoint_failover_first_status | egi.secrets.judge_first_check).made
    fail_msg: >-
      The checker on {{ inventory_hostname }} made no check within 90 s
      ({{ __endpoint_failover_first_status.stderr | default('') | trim }}). Run `journalctl -t endpoint-failover` there. If it shows no
      error, cron has not started the checker. {{ __endpoint_failover_cron_advice }}
    quiet: true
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
  failed_when: false  # a failure of an external DynDNS server must not block the rest of the deployment
  when: __endpoint_failover_first_status is not skipped and not ansible_check_mode

- name: Report that the DynDNS server does not work
  ansible.builtin.debug:
    msg: "WARNING: {{ __endpoint_failover_trial_problems | map('trim') | unique | join(' ') }} See docs/failover.md."
  vars:
    __endpoint_failover_trial_problems: >-
      {{ ansible_play_hosts | map('extract', hostvars, 'endpoint_failover_dyndns_trial') | selectattr('rc', 'defined') | selectattr('rc')
         | map(attribute='stderr') }}
  run_once: true
  when: __endpoint_failover_trial_problems | length > 0

- name: Check that no generic name is a CNAME
  ansible.builtin.assert:
    that: __endpoint_failover_cnames | length == 0
    fail_msg: >-
      {% for name, target in __endpoint_failover_cnames.items() %}{{ name }} is a CNAME to {{ target }} in DNS. {% endfor %}No update can
      move a CNAME, so the checkers send none. Declare it with alias_of in endpoint_names and run egi.secrets.site, or have the CNAME
      replaced by an A record.
    quiet: true
  vars:
    __endpoint_failover_latest: >-
      {{ __endpoint_failover_first_status if __endpoint_failover_joined_status is skipped else __endpoint_failover_joined_status }}
    __endpoint_failover_cnames: "{{ (__endpoint_failover_latest | egi.secrets.judge_first_check).cnames }}"
  run_once: true
  when: __endpoint_failover_first_status is not skipped and not ansible_check_mode

# The checker that start-run.yml has started ends after a few minutes. Last, because cron starts jobs only at the full minute.
- name: Check that cron starts the checker
  ansible.builtin.include_tasks: verify-cron.yml
  when:
    - endpoint_failover_verify | egi.secrets.boolean and not ansible_check_mode
    - __endpoint_failover_cron_changed
