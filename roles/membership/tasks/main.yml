# playbooks/operate/replace_site.yml has the order of the steps. Without this file, Ansible would run nothing and report success.
- name: Refuse to run outside the playbook
  ansible.builtin.fail:
    msg: "The role membership cannot run on its own. Use import_playbook: egi.secrets.operate.replace_site."
