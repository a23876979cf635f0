# Carries out __endpoint_failover_plan. Only the first host runs this file, so each task needs run_once.
- name: Resolve the address of the node that will send the DNS updates
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ __endpoint_failover_plan.checker }}"]

- name: Point the generic names to the selected sites
  ansible.builtin.command:
    argv: "{{ __endpoint_failover_command + ['move', '--to', item.key] + item.value | map('regex_replace', '^', '--name=') }}"
  loop: "{{ __endpoint_failover_plan.moves | dict2items }}"
  delegate_to: "{{ __endpoint_failover_plan.checker }}"
  run_once: true
  register: __endpoint_failover_move
  changed_when: __endpoint_failover_move.stdout_lines | default([]) | length > 1  # the lines before the result show progress
  failed_when: false  # the hold moves the names too

- name: Report names that stay until the site is held
  egi.secrets.show:
    msg: >-
      Not all names could be moved in advance. When the site is held, the checkers move them to a site of their choice.
      {{ __endpoint_failover_move.results | selectattr('rc') | map(attribute='stderr', default='') | join(' ') }}
  run_once: true
  when: __endpoint_failover_move.results | selectattr('rc') | length > 0
