# Rotates the encryption key, so that new data is encrypted with a new key.
# Runbook: docs/runbooks/rekey.md#rotate-the-encryption-key
#
# What it does    Each run adds a key to the keyring that encrypts the stored data. The playbook shows the previous and the new key,
#                 and when the server will rotate the key automatically. Existing data stays readable, no share changes, and no node
#                 is sealed.
# Requirements    You need an operator's login (docs/playbooks.md). A node must be active.
# Host down       Reports in its result what is missing because of that host.
# If interrupted  You can run the playbook again, because an additional key does no harm.
---
- name: Rotate the encryption key
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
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
            rolespec_validate: false

        - name: Rotate the encryption key
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: rotate-encryption-key

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock
