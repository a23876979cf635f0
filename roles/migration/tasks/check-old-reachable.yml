# Without this, Ansible would go on without the old host, or count the new node that delegates to it as unreachable.
- name: Resolve the addresses of the old hosts
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: "{{ __migration_old_up }}"

- name: Connect to the old hosts
  egi.secrets.connect:
  delegate_to: "{{ item }}"
  loop: "{{ __migration_old_up }}"
  # With run_once or any_errors_fatal, an unreachable host ends the play without a message.
  when: inventory_hostname == ansible_play_hosts | first
  any_errors_fatal: false
  ignore_unreachable: true
  register: __migration_pinged

- name: Require SSH to the old hosts
  ansible.builtin.assert:
    that: __migration_unreached | length == 0
    fail_msg: >-
      The old host {{ __migration_unreached | join(', ') }} cannot be reached by SSH. Repair it. Or make sure that it stays off, and add it
      to migration_old_hosts_down.
      {{ (__migration_pinged.results | selectattr('broken', 'defined') | map(attribute='broken') + ['Nothing was changed.']) | join(' ') }}
    quiet: true
  run_once: true
  vars:
    __migration_unreached: "{{ __migration_pinged.results | selectattr('unreachable', 'defined') | map(attribute='item') }}"
