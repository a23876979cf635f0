# Compares the service with the inventory.
# Runbook: docs/runbooks/pull-request.md#show-drift
#
# What it does    It reads the auth methods, roles, policies, mounts, VOs and rate limits with the role `operator`. It prints a diff
#                 of what site.yml would change, and lists what site.yml would keep. It changes nothing.
# Requirements    You need an operator's login (docs/playbooks.md). A node must be active.
# Options         --ask-vault-pass also compares the settings that are encrypted with ansible-vault.
# Safety checks   The run fails if the configuration in the inventory is invalid.
# Host down       Not affected, because it only needs the API of the active node.
# Exit code       The exit code is 0 if nothing differs. It is 2 for a difference, a permission outside the inventory or an
#                 incomplete block.
---
- name: Compare the service with the inventory
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
      run_once: true

    - name: Compare the configuration with the inventory
      ansible.builtin.import_role:
        name: vault_config
        tasks_from: show-drift
