- name: Read the checkers' reports
  ansible.builtin.import_tasks: read-status.yml

- name: Check that the names can be moved
  egi.secrets.plan_moves:
    to: "{{ endpoint_failover_to }}"
    names: "{{ endpoint_failover_only }}"
  run_once: true
  register: __endpoint_failover_plan

- name: Resolve the address of the node that will send the DNS updates
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ __endpoint_failover_plan.checker }}"]

- name: Point the generic names to the selected site
  ansible.builtin.command:
    argv: >-
      {{ __endpoint_failover_command + ['move', '--to', endpoint_failover_to]
         + __endpoint_failover_plan.moves[endpoint_failover_to] | map('regex_replace', '^', '--name=') }}
  delegate_to: "{{ __endpoint_failover_plan.checker }}"
  run_once: true
  register: __endpoint_failover_move
  changed_when: __endpoint_failover_move.stdout_lines | length > 1  # the last line is the result, those before it the progress
  failed_when: false  # the next task shows the reason
  when: not ansible_check_mode

- name: Check that the generic names were moved
  ansible.builtin.assert:
    that: __endpoint_failover_move.rc == 0
    fail_msg: "{{ __endpoint_failover_move.stderr | trim }}"
    quiet: true
  run_once: true
  when: __endpoint_failover_move is not skipped

- name: Send a request to each generic name
  ansible.builtin.command:
    argv: "{{ __endpoint_failover_command + ['reach'] }}"
  delegate_to: "{{ __endpoint_failover_plan.checker }}"
  run_once: true
  register: __endpoint_failover_reach
  changed_when: false
  check_mode: false

- name: Report which site responds
  egi.secrets.show:
    msg: "{{ __endpoint_failover_reach.stdout_lines }}"
    last: true
  run_once: true
