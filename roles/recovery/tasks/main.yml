# The phases run on different groups of hosts, so one role cannot run them all.
- name: Name the playbook to use
  ansible.builtin.fail:
    msg: The role recovery is internal. Run egi.secrets.operate.restore_cluster or egi.secrets.operate.recover_quorum.
