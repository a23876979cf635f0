# Renews certificates, or replaces the CA.
# Runbook: docs/runbooks/rotate-tls.md
#
# What it does    Each run performs one step, and says which steps remain. A step either updates the CA files of the nodes, the
#                 checkers and users' VMs, or installs new certificates and reloads one node at a time. The playbook then checks every
#                 listener with each of its names.
# Requirements    The new files must be in the inventory. To install certificates, you need an operator's login (docs/playbooks.md). You
#                 need SSH and sudo on the nodes and the group clients. The reachable members must be healthy.
# Options         -e tls_rotation_older=true allows a certificate that is older than the one that the node serves.
# Safety checks   The playbook rejects invalid files and older certificates. It does not remove a CA that a listener still needs. It
#                 installs a certificate only after the nodes, the checkers, users' VMs and this controller all trust its CA.
# Rollback        If a listener does not serve its new certificate, the old certificate is restored.
# Host down       Continues on the other hosts, and names the hosts that it has not reached. A change of CA is refused.
# If interrupted  Run the playbook again.
---
- name: Read the CAs that users' VMs trust
  hosts: "{{ lookup('egi.secrets.hosts', 'clients') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find

    - name: Read the CAs that the VM trusts
      ansible.builtin.import_role:
        name: fedcloud_client
        tasks_from: read-trusted-cas
      when: reachability_contact is reachable

- name: Decide on the next step, and update the CA files of nodes and checkers
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    vault_cluster_lock_required: false  # without a login, this can still update CA files
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability
      become: false  # so that an error of sudo ends the run for all hosts

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock, and check that the checkout is up to date
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false
          vars: { __vault_cluster_checkout: recorded }

        - name: Decide on the next step
          ansible.builtin.import_role:
            name: tls_rotation
            tasks_from: decide

        # No reload is needed: the server reads this file when it joins the cluster.
        - name: Update the nodes' CA files
          ansible.builtin.copy:
            content: "{{ lookup('egi.secrets.pem', vault_server_tls_ca_file, variable='vault_server_tls_ca_file') }}"
            dest: "{{ (vault_product | egi.secrets.product_profile).paths.tls_dir }}/ca.crt"
            owner: root
            group: root
            mode: "0644"
          when: tls_rotation_plan.phase != 'certificates'

        - name: Update the checkers' CA files
          ansible.builtin.include_role:
            name: endpoint_failover
            tasks_from: trust
          when: tls_rotation_plan.phase != 'certificates' and tls_rotation_checker_ca.content is defined

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

- name: Update the CAs of users' VMs
  hosts: "{{ lookup('egi.secrets.hosts', 'clients') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    # Only the nodes of this run have the plan.
    phases: "{{ groups['vault'] | map('extract', hostvars) | map(attribute='tls_rotation_plan.phase', default='') | select | list }}"
  tasks:
    - name: Update the CAs of the VM
      ansible.builtin.include_role:
        name: fedcloud_client
        tasks_from: trust
      when:
        - fedcloud_client_trusted is defined
        - phases | length > 0 and 'certificates' not in phases

- name: Install new certificates, and check the served ones
  hosts: vault
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    vault_cluster_lock_required: "{{ tls_rotation_plan.nodes | length > 0 }}"  # only new certificates need a login
  tasks:
    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false

        - name: Install the new certificates, and check the served ones
          ansible.builtin.import_role:
            name: tls_rotation

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: End the run
      egi.secrets.end_run:
        then: When a node is back, run egi.secrets.site, and then this playbook again to renew its certificate.
      run_once: true
