---
# Needs: membership_former, a host of the inventory that leaves. Afterwards, __membership_reached has the result.
- name: Resolve the address of the host
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ membership_former }}"]

- name: Check whether the host can be reached
  egi.secrets.connect:
  delegate_to: "{{ membership_former }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true  # with any_errors_fatal and run_once, ignore_unreachable alone does not continue the play
  register: __membership_ping

- name: Check that the connection has reached this host, and no other
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: check-identity
    apply: { delegate_to: "{{ membership_former }}", run_once: true }
  vars:
    vault_server_target: "{{ membership_former }}"
    vault_server_data_dir: "{{ __membership_former_data_dir }}"
    __vault_server_may_be_another: "{{ __membership_removed }}"  # the replacement host may now have its floating IP address
  when: __membership_ping is not unreachable
