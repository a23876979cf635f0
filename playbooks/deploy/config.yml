# Configures auth methods, policies, VOs and rate limits, and revokes the first root token when operators can log in.
# Guide: docs/runbooks/stand-up.md
#
# Requirements    You need an operator's login (docs/playbooks.md). Without an active node, nothing is configured.
# Safety checks   It rejects a plan that would lock operators out, or that replaces all vault_config_client_ids at once, unless a new
#                 client is also the operators'. It rejects unknown fields, which the server would ignore. To learn the fields of a new
#                 auth method, it first enables the method without settings and roles.
# Options         -e vault_config_lock_out_all_vos=true confirms a plan in which every VO loses one of its ways to log in.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
---
- name: Check the input and the hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
        options: { new_backup: bool, generate_keys: bool }
      run_once: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Check that the hosts are not reserved for an unfinished migration
      ansible.builtin.include_role:
        name: migration
        tasks_from: guard
      when: groups['old_vault'] | default([]) | length > 0

    - name: Check the auth methods, policies and VOs
      ansible.builtin.import_role:
        name: vault_config
        tasks_from: preflight

- name: Configure the service
  ansible.builtin.import_playbook: parts/config.yml

- name: End the configuration
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ 'Nothing was changed. To apply the inventory, run this without --check.' if ansible_check_mode
             else 'The service is configured. To verify it, run egi.secrets.operate.show_drift.' if vault_config_outcome is defined
             else 'Nothing was configured. The reason is above.' }}
      run_once: true
