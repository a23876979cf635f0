- name: Check the group of the old hosts, and that --limit is not used
  ansible.builtin.assert:
    that:
      - __migration_old | length > 0
      - __migration_old | intersect(groups['vault']) | length == 0
      - ansible_limit is not defined
    fail_msg: >-
      Put the hosts of the running Vault into the group old_vault, and other hosts into the group vault: see docs/migration.md. Do not use
      --limit. Nothing was changed.
    quiet: true
  run_once: true
