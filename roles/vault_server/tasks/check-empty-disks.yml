# For refuse-empty-disk.yml, which gives the reason.
- name: Wait until autopilot no longer lists removed members
  ansible.builtin.include_tasks: wait-for-members.yml
  when: __vault_server_empty_members | length > 0 and not vault_server_members_changing | egi.secrets.boolean

- name: Refuse to start or unseal a member with an empty disk
  ansible.builtin.assert:
    that: vault_node_id not in __vault_server_empty_members
    fail_msg: >-
      {% if __vault_server_decided.damaged %}{{ __vault_server_damage }}{% else
      %}{{ vault_node_id }} is a member of Raft, but {{ vault_server_data_dir }} has no Raft data. Check that its filesystem is mounted. It
      must not vote again without its data. If that is lost, remove it and add it as a new member: run
      egi.secrets.operate.replace_site -e remove={{ vault_node_id }}{% endif %}
    quiet: true
  any_errors_fatal: true  # the next tasks submit shares to all nodes at once
  when: not vault_server_allow_empty_disk | egi.secrets.boolean

- name: Check that all members are in the run if a disk is empty
  ansible.builtin.import_tasks: refuse-limit-with-empty-disk.yml
