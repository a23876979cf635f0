# Compares the service with the inventory. Runbook: docs/runbooks/show-drift.md
#
# What it does   reads logins, roles, policies, mounts, VOs and quotas with the role `operator`; prints as a diff what site.yml
#                would change, and lists what it would keep. Changes nothing
# What it needs  an operator's access token in OIDC_ACCESS_TOKEN, or a VAULT_TOKEN; an active node
# What it refuses  invalid declarations
# Exit code      0 if nothing differs, otherwise 2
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
