# Installs the whole service, and corrects what differs from the inventory. Safe to run at any time: if nothing differs, it changes
# nothing. It can restart the DNS and DynDNS servers, and an OpenBao that is stuck in joining. It does not restart a member of the
# cluster, which would be sealed: egi.secrets.operate.upgrade_cluster does.
# Guide: docs/runbooks/stand-up.md
#
# What it does    It runs these steps, each of which is also a playbook in egi.secrets.deploy: check, dns, dyndns, vault, config, backup,
#                 failover, user_dns, monitoring, teams, verify. It skips the optional parts that the inventory lacks. It loads a new
#                 certificate only if the current one is missing or clients reject it. To replace a working one, use rotate_tls.
# Requirements    You need SSH and sudo on the hosts, HTTPS access to the nodes, the TLS files, the operators' public PGP keys, and an
#                 operator's login (docs/playbooks.md). If a node is sealed, you need your PGP key.
# Safety checks   It stops before a harmful change: for example, for an invalid inventory, certificate or release, a port that is in
#                 use, a running member that the inventory lacks, or an unseal bundle that is missing or belongs to another cluster.
# Options         -e returning_operator=NAME admits a removed operator again (docs/playbooks.md#checkouts).
#                 -e generate_keys=true generates the declared keys that a restored backup lacks.
# Host down       Continues on the other hosts, and names the hosts that it has not reached. A first installation is refused.
# If interrupted  Run the playbook again. Decrypted shares and tokens exist only in memory, so none is left behind.
---
- name: Validate the inventory and the hosts
  ansible.builtin.import_playbook: deploy/check.yml
  vars: {__site_deploys: true}

# check.yml has run the preflight of each role, so the plays below call only deploy.yml of the roles.
- name: Deploy the DNS servers
  hosts: "{{ lookup('egi.secrets.hosts', 'dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check that the checkout is up to date, and record its commit
      egi.secrets.applied_inventory:
      run_once: true

    - name: Deploy BIND
      ansible.builtin.import_role:
        name: dns_server
        tasks_from: deploy

- name: Deploy the DynDNS server
  hosts: "{{ lookup('egi.secrets.hosts', 'dyndns') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check that the checkout is up to date, and record its commit
      egi.secrets.applied_inventory:
      run_once: true

    - name: Deploy nsupdate.info
      ansible.builtin.import_role:
        name: dyndns_server
        tasks_from: deploy

- name: Deploy the nodes and the cluster
  ansible.builtin.import_playbook: deploy/parts/vault.yml

- name: Configure auth methods, policies and VOs
  ansible.builtin.import_playbook: deploy/parts/config.yml
  vars: {__backup_deployed_later: true}

- name: Deploy the backups
  ansible.builtin.import_playbook: deploy/parts/backup.yml

- name: Deploy the failover checkers
  ansible.builtin.import_playbook: deploy/parts/failover.yml

- name: Deploy the Dynamic DNS for users
  hosts: "{{ lookup('egi.secrets.hosts', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check that the checkout is up to date, and record its commit
      egi.secrets.applied_inventory:
      run_once: true

    - name: Deploy nsupdate.info for users
      ansible.builtin.import_role:
        name: user_dns
        tasks_from: deploy

- name: Check the checkout before the monitoring
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'user_dns', 'monitoring') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check that the checkout is up to date, and record its commit
      egi.secrets.applied_inventory:
      run_once: true

- name: Publish the nodes' metrics
  ansible.builtin.import_playbook: deploy/parts/exporters.yml
  vars: {__monitoring_verified_later: true}

- name: Install Prometheus
  hosts: "{{ lookup('egi.secrets.hosts', 'monitoring') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Deploy Prometheus
      ansible.builtin.import_role:
        name: monitoring_server
        tasks_from: deploy

- name: Check the checkout before the teams
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check that the checkout is up to date, and record its commit
      egi.secrets.applied_inventory:
      run_once: true

- name: Deploy the monitoring of team secrets
  ansible.builtin.import_playbook: deploy/parts/team_watch.yml

- name: Deploy the root passwords and TLS keys of the teams' hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'team_hosts') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Deploy the program for the hosts of teams
      ansible.builtin.import_role:
        name: team_host
        tasks_from: deploy

- name: Verify the jobs and the services
  ansible.builtin.import_playbook: deploy/parts/verify.yml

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
    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ '' if __vault_cluster_next_step.msg | default('')
             else 'The preview has finished, and nothing was changed.' if ansible_check_mode
             else 'The deployment has finished. To check the service, run egi.secrets.operate.show_status.' }}
      run_once: true
