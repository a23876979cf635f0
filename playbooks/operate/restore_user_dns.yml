# Restores the database of the Dynamic DNS for users from a dump.
# Runbook: docs/runbooks/user-dns.md
#
# What it does    It dumps the current database, and then replaces it. Hosts keep the addresses that they have in DNS, and missing records
#                 are recreated. The service is down for a few seconds, but the names still resolve. With an operator's login, the
#                 playbook also copies missing blocks of users from the cluster.
# Requirements    egi.secrets.deploy.user_dns must have run on the host. If the host has never received the blocks, you need that login,
#                 unless the cluster is down.
# Options         -e dump=<name of a dump, or a file on the controller> selects the dump. Without it, the playbook lists the newest
#                 20 dumps with hosts, and the newest empty one.
#                 -e accept_data_loss=true replaces a database that can be neither dumped nor copied.
# Safety checks   The run fails if the dump is incomplete, or if the current database cannot be saved.
# Rollback        Restore the dump that the playbook made first. If the database could not be dumped, a copy stays in PostgreSQL as
#                 dyndns_before_<time>, and the playbook prints the command that deletes it.
# Host down       Refuses to run if that host is in the group user_dns, and changes nothing.
# If interrupted  Run the playbook again.
---
- name: Restore the database of the Dynamic DNS for users
  hosts: "{{ lookup('egi.secrets.hosts', 'user_dns', expected=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { dump: str, accept_data_loss: bool }
      run_once: true

    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Require SSH to the Dynamic DNS host
      egi.secrets.validate:
        what: [hosts.reachable]
        note: The database is on that host.
      run_once: true

    - name: Replace the database with the dump
      ansible.builtin.import_role:
        name: user_dns
        tasks_from: restore
      vars:
        user_dns_dump: "{{ dump | default('') }}"

    - name: Apply the user blocks, and compare the zones with the database
      ansible.builtin.import_role:
        name: user_dns
        tasks_from: repair

    - name: Print the next steps
      egi.secrets.show:
        last: true
        msg: >-
          Users can work again. Notify them that host secrets created after the dump no longer work. Then run
          egi.secrets.operate.show_status.
      when: not ansible_check_mode
