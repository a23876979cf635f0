# A part of site.yml and deploy/vault.yml, which check the input first.
---
- name: Deploy the nodes and the cluster
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false  # before the first ceremony there is no login
  tasks:
    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock, and check that the checkout is up to date
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false
          vars: { __vault_cluster_checkout: recorded }

        - name: Deploy the server on each node
          ansible.builtin.import_role:
            name: vault_server
            rolespec_validate: false
          vars:
            __vault_server_preflight_done: true

        - name: Initialise, join and unseal the cluster
          ansible.builtin.import_role:
            name: vault_cluster

        - name: Install auto-unseal
          ansible.builtin.include_role:
            name: auto_unseal
            tasks_from: deploy
          when: auto_unseal_enabled | default(false) | egi.secrets.boolean

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
