# Installs the servers on the hosts in the group `vault`, and joins them into one cluster.
# Guide: docs/runbooks/stand-up.md
#
# What it does    It installs the server, its TLS files and firewall rules, and starts stopped servers. It initialises a new cluster,
#                 copies the unseal bundle to all nodes, sends your share to sealed nodes, and verifies that all members are healthy
#                 voters. A new server stays stopped until it can join an unsealed node. It restarts only a server that hangs in joining.
# Safety checks   A new cluster needs clocks that agree (vault_cluster_max_clock_offset), PGP keys that stay valid
#                 (vault_cluster_key_min_days), and no operator who can unseal alone. On an existing cluster, these are warnings.
# Host down       Continues on the other hosts, and names the hosts that it has not reached. A first installation is refused.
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
      run_once: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    # The role reachability reuses this result. After a problem, that role repeats the check, and explains what the host lacks.
    - name: Read the platform, and look for an earlier installation
      egi.secrets.platform:
        installation: true
      register: __reachability_platform
      any_errors_fatal: true  # if sudo fails
      failed_when: false  # the role reachability repeats a failed check, and then stops the run

    - name: Check that a first installation has every member
      egi.secrets.validate:
        what: [hosts.first_installation]
      run_once: true

    - name: Check that the hosts are not reserved for an unfinished migration
      ansible.builtin.include_role:
        name: migration
        tasks_from: guard
      when: groups['old_vault'] | default([]) | length > 0

    - name: Check the operators and their PGP keys
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: preflight

    - name: Check the nodes, their TLS files and the release
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: preflight

    - name: Check the settings of auto-unseal
      ansible.builtin.include_role:
        name: auto_unseal
        tasks_from: preflight
      when: auto_unseal_enabled | default(false) | egi.secrets.boolean

- name: Deploy the nodes and the cluster
  ansible.builtin.import_playbook: parts/vault.yml

- name: End the deployment of the nodes
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Print the next step of the first key ceremony
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: next-step

    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ '' if ansible_check_mode or __vault_cluster_next_step.msg | default('')
             else 'The servers are deployed. egi.secrets.operate.show_status shows their state.' }}
      run_once: true
