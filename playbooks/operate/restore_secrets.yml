# Restores deleted secrets of one user or VO from a backup.
# Runbook: docs/runbooks/restore-secrets.md
#
# What it does    It restores only the selected folder to a temporary server on a node, and submits your shares. When the threshold is
#                 reached, it creates the secrets that are missing in the service. It changes no existing secret, and shows no value.
#                 Its temporary login cannot read secrets. Hosts that only store backups receive no shares. If one secret fails, the
#                 others are still restored.
# Requirements    You need your PGP key, and an operator's login (docs/playbooks.md). Enough operators to reach the threshold must
#                 run the playbook within one day.
# Options         -e folder=users/<subject> or vos/<name> selects what to restore (required). You can also name a subfolder or a
#                 single secret. For the secrets of a team, use -e folder=teams/<team>/….
#                 -e before=2026-12-18T12:00 uses the newest backup from before that time, in UTC. The default is the newest of all.
#                 -e beside=true restores an overwritten secret as <name>.restored-<time>.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again with the same options. An unused temporary server stops after a day.
---
- name: Restore the secrets of a user or VO
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_lock_required: false  # shares can also be sent without a login
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { folder: secret, before: time, beside: bool }
      run_once: true

    - name: Check that a folder is given
      ansible.builtin.assert:
        that: folder | default('', true) | string | trim | length > 0
        fail_msg: "No folder is given. Add -e folder=users/<subject at Check-in>, or -e folder=vos/<name>. Nothing was changed."
        quiet: true
      run_once: true

    - name: Find the hosts that can be reached
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find
      become: false  # a node on which sudo fails is skipped later

    # The secrets are written with a temporary policy. Without the lock, monitoring would report it as a manual change.
    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false

        - name: Restore a backup to a temporary server, and submit your shares
          ansible.builtin.import_role:
            name: backup
            tasks_from: open
          vars:
            backup_folder: "{{ folder }}"
            backup_before: "{{ before | default('') }}"
            backup_beside: "{{ beside | default(false) | egi.secrets.boolean }}"
            backup_playbook: egi.secrets.operate.restore_secrets

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: End the run
      egi.secrets.end_run:
        then: Only the backups on the other hosts were considered.
      run_once: true
