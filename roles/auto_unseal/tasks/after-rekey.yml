# The rekey verifies only the operators' shares.
- name: Check that the node can decrypt its shares
  ansible.builtin.command:
    argv: ["{{ __auto_unseal_command }}", test]
  changed_when: false
  when: __auto_unseal_after_rekey.test and auto_unseal_public_key | default('') | length > 0

- name: Remove auto-unseal once it is turned off
  ansible.builtin.include_tasks: remove.yml
  when: __auto_unseal_after_rekey.may_remove and not auto_unseal_enabled | egi.secrets.boolean
