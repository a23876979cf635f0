# Restores the users' hosts of the Dynamic DNS from a dump. Runbook: docs/runbooks/user-dns.md
#
# What it does     dumps the present database, and replaces it. Hosts keep the addresses that they have in DNS; missing records are
#                  written again. The service stops for some seconds, but the names resolve
# What it needs    a host on which egi.secrets.deploy.user_dns has run; -e dump=<name of a dump, or a file on the controller>
# What it refuses  a dump that is not complete. Without -e dump=, it lists the dumps
# If interrupted   run it again
---
- name: Restore the users' hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'user_dns', expected=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { dump: str }
      run_once: true

    - name: Replace the database with the dump
      ansible.builtin.import_role:
        name: user_dns
        tasks_from: restore
      vars:
        user_dns_dump: "{{ dump | default('') }}"

    - name: Apply the blocks, and compare the zones with the database
      ansible.builtin.import_role:
        name: user_dns
        tasks_from: repair

    - name: Say what follows
      egi.secrets.show:
        msg: Users can work again. Tell them that secrets from after the dump no longer work. Then run egi.secrets.operate.show_status.
      when: not ansible_check_mode
