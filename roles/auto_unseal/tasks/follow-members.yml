# Runs after a membership change. It needs no other host, and no Debian mirror.
- name: Find out whether auto-unseal is installed
  ansible.builtin.import_tasks: look.yml

- name: Update the member list of tang
  ansible.builtin.include_tasks: write-members.yml
  when: auto_unseal_installed.stat.exists
