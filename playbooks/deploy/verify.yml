# Runs each scheduled job once, such as those for backups and storage quotas, and fails if a systemd unit does not work.
# Guide: docs/runbooks/show-status.md
#
# This is the last step of egi.secrets.site, so that a failing job does not prevent other repairs. Nodes that do not serve requests
# are skipped.
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Check the input
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'dns', 'dyndns', 'user_dns', 'monitoring', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability
      become: true

- name: Verify the jobs and the services
  ansible.builtin.import_playbook: parts/verify.yml

- name: End the verification
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'dns', 'dyndns', 'user_dns', 'monitoring', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ '' if ansible_check_mode
             else 'No job and no unit has failed. To see the state of the service, run egi.secrets.operate.show_status.' }}
      run_once: true
