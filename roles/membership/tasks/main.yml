# playbooks/operate/replace_site.yml has the order of the steps. Without this file, Ansible would run nothing and report success.
- name: Name the playbook to use
  ansible.builtin.fail:
    msg: "The role membership cannot run on its own. Use import_playbook: egi.secrets.operate.replace_site."
