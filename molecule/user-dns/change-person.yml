# The second play of block_user and unblock_user, because this scenario has no cluster.
---
- name: Block or unblock a user in the Dynamic DNS
  hosts: user_dns
  become: true
  gather_facts: false
  tasks:
    - name: Block or unblock the user
      ansible.builtin.import_role:
        name: egi.secrets.user_dns
        tasks_from: change-person
