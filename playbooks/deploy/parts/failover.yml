# A part of site.yml and deploy/failover.yml, which check the input first.
---
- name: Deploy the failover checkers
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false  # this playbook also works without a login or an active node
  tasks:
    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock, and check that the checkout is up to date
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false
          vars: { __vault_cluster_checkout: recorded }

        - name: Deploy the checkers
          ansible.builtin.import_role:
            name: endpoint_failover
            tasks_from: deploy

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
