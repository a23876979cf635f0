# Installs Debian's updates on the nodes, and reboots them one at a time.
# Runbook: docs/runbooks/upgrade-cluster.md#update-the-hosts
#
# What it does    It drains, updates (apt full-upgrade), reboots and unseals each host that has pending updates or needs a reboot, beginning
#                 with the standbys. Like upgrade_cluster, it also applies a new vault_version or server configuration from the inventory.
# Requirements    All members must be reachable. You need your PGP key, and an operator's login (docs/playbooks.md).
# Safety checks   No host is rebooted while the cluster cannot tolerate the loss of a node, or while another operator has drained a
#                 site.
# Host down       Refuses to run, and changes nothing.
# If interrupted  Run the playbook again. It finishes the current host, and then continues. If more shares are needed, the run ends
#                 without an error and says who must continue.
---
- name: Install Debian's updates, and reboot the hosts
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars:
    rolling_restart_playbook: egi.secrets.operate.update_hosts  # for messages
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        applies_inventory: true
      run_once: true

    - name: Check members, versions and free disk space
      ansible.builtin.import_role:
        name: rolling_restart
        tasks_from: preflight

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock, and check that the checkout is up to date
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false
          vars: { __vault_cluster_checkout: recorded }

        - name: Install the server's release and configuration, and resume an interrupted run
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: prepare

        - name: Download the lists of Debian packages
          ansible.builtin.apt:
            update_cache: true
          changed_when: false
          check_mode: false

        - name: Find the hosts that have updates or need a reboot
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: read-updates

        - name: Take a snapshot, test it, and decide on the order of the hosts, standbys first
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: plan

        - name: For one host after the other - drain, update, reboot, unseal, wait until healthy
          ansible.builtin.include_role:
            name: rolling_restart
            tasks_from: update-host
          loop: "{{ rolling_restart_plan.order }}"
          loop_control: { loop_var: rolling_restart_node, index_var: rolling_restart_turn }
          when: not ansible_check_mode

        - name: Verify the cluster
          ansible.builtin.import_role:
            name: rolling_restart
            tasks_from: verify
          when: not ansible_check_mode

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

- name: Update the version in the alert about new releases
  hosts: "{{ lookup('egi.secrets.hosts', 'monitoring') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Give the monitoring host the version that all servers run
      ansible.builtin.include_role:
        name: monitoring_server
        tasks_from: update-version
      when:
        - hostvars[groups['vault'][0]].rolling_restart_health.leader is defined  # the play above has verified the cluster
        - hostvars[groups['vault'][0]].vault_newest_release_url | default('', true) | length > 0
