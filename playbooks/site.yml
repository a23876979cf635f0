# Installs the whole service, and corrects what differs from the inventory. Safe to run at any time: if nothing differs, it changes
# nothing. It can restart the DNS and DynDNS servers, and an OpenBao that is stuck in joining. It does not restart a member of the
# cluster, which would be sealed: egi.secrets.operate.upgrade_cluster does.
#
# Host down       Continues on the other hosts, and names the hosts that it has not reached. A first installation is refused.
---
- name: Validate the inventory and the hosts
  ansible.builtin.import_playbook: deploy/check.yml
  vars: {__site_deploys: true}

# With __site_checked, the playbooks and their roles do not repeat the checks of check.yml.
- name: Deploy the DNS servers
  ansible.builtin.import_playbook: deploy/dns.yml
  vars: {__site_checked: true}

- name: Deploy the DynDNS server
  ansible.builtin.import_playbook: deploy/dyndns.yml
  vars: {__site_checked: true}

- name: Deploy the nodes and the cluster
  ansible.builtin.import_playbook: deploy/vault.yml
  vars: {__site_checked: true}

- name: Configure auth methods, policies and VOs
  ansible.builtin.import_playbook: deploy/config.yml
  vars: {__site_checked: true}

- name: Deploy the backups
  ansible.builtin.import_playbook: deploy/backup.yml
  vars: {__site_checked: true}

- name: Deploy the failover checkers
  ansible.builtin.import_playbook: deploy/failover.yml
  vars: {__site_checked: true}

- name: Deploy the Dynamic DNS for users
  ansible.builtin.import_playbook: deploy/user_dns.yml
  vars: {__site_checked: true}

- name: Deploy the monitoring
  ansible.builtin.import_playbook: deploy/monitoring.yml
  vars: {__site_checked: true}

- name: Deploy the secrets of teams
  ansible.builtin.import_playbook: deploy/teams.yml
  vars: {__site_checked: true}

- name: Verify the jobs and the services
  ansible.builtin.import_playbook: deploy/verify.yml
  vars: {__site_checked: true}

- name: End a run of the first key ceremony
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Print the next step of the first key ceremony
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: next-step

- name: End the deployment
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'dns', 'dyndns', 'user_dns', 'monitoring', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Report the hosts that have missed this run
      ansible.builtin.import_role:
        name: reachability
        tasks_from: report
