# Renews certificates, or replaces the CA. Runbook: docs/runbooks/rotate-tls.md
#
# What it does   takes one step in each run, and says what remains: updates the CA files of nodes, checkers and users' VMs; or
#                installs new certificates, one node after the other, by a reload. Then checks all listeners with all their names
# What it needs  the new files in the inventory; all members; for new certificates, an operator's access token in
#                OIDC_ACCESS_TOKEN, or a VAULT_TOKEN
# What it refuses  invalid files; to remove a CA that a listener still needs; a certificate whose CA a node, a checker, a user's VM
#                or this controller does not trust yet; an older certificate than the served one (-e tls_rotation_older=true)
# When it stops halfway  run it again. If a listener does not serve its new certificate, the old one is restored
---
- name: Read the CAs that users' VMs trust
  hosts: "{{ lookup('egi.secrets.hosts', 'clients') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Read the CAs that the VM trusts
      ansible.builtin.import_role:
        name: fedcloud_client
        tasks_from: read-trusted-cas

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
      run_once: true

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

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
  tasks:
    - name: Update the CAs of the VM
      ansible.builtin.include_role:
        name: fedcloud_client
        tasks_from: trust
      when:
        - fedcloud_client_trusted is defined
        - hostvars[groups['vault'] | first].tls_rotation_plan is defined  # undefined with --limit
        - hostvars[groups['vault'] | first].tls_rotation_plan.phase != 'certificates'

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

        - name: Install the new certificates, and check the served ones
          ansible.builtin.import_role:
            name: tls_rotation

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
