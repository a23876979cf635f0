# A part of site.yml and deploy/verify.yml, which check the input and find the hosts that are down first.
---
- name: Verify the jobs and the services
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'dns', 'dyndns', 'user_dns', 'monitoring', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Warn if no notifications are configured
      egi.secrets.check_notifications:
      run_once: true

    # The same problems can make a job fail on all hosts, and Ansible then ends the playbook before its last play.
    - name: Report the problems that earlier steps have found
      egi.secrets.end_run:
        preview: true
      run_once: true
      when: not ansible_check_mode

    - name: Run each job once, and check all units (a job that hangs is stopped after at most 30 minutes)
      egi.secrets.verify_jobs:
        host: "{{ inventory_hostname }}"
        socket: "{{ (vault_product | egi.secrets.product_profile).paths.socket if 'vault' in group_names else '' }}"
        unless_worked: [dyndns-dump.service]  # each dump replaces the oldest one
        last: [secrets-heartbeat.service]

    - name: Check that the checkers can use the DynDNS server
      egi.secrets.validate:
        what: [verification.dyndns]
      run_once: true
