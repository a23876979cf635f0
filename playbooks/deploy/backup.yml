# Takes encrypted backups on each site, stores them on the others and verifies them there. Hosts of the group `backup` only store them.
# Set OIDC_ACCESS_TOKEN to an operator's access token if a member has no credentials yet.
---
- name: Deploy the backups
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false  # it can also run without a login or an active node
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true
      when: not __site_checked | default(false)  # site.yml begins with all checks

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

        - name: Deploy the backups
          ansible.builtin.import_role:
            name: backup

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
