# playbooks/operate/upgrade_cluster.yml has the order of the steps. Without this file, Ansible would run nothing and report success.
- name: Name the playbook to use
  ansible.builtin.fail:
    msg: "The role rolling_restart cannot run on its own. Use import_playbook: egi.secrets.operate.upgrade_cluster."
