- name: Require the operators' IP addresses
  ansible.builtin.assert:
    that: migration_operator_addresses | length > 0
    fail_msg: migration_operator_addresses is empty. List the addresses of the operators' controllers. Nothing was changed.
    quiet: true
  run_once: true
