# Writes deleted secrets of one user or VO back from a backup. Runbook: docs/runbooks/restore-secrets.md
#
# What it does     restores that folder, and no other secrets, to a temporary server on a node; sends your shares. With enough shares it
#                  creates the secrets that are missing in the service. Secrets that exist are not changed, and no value is shown
# What it needs    -e folder=users/<subject> or vos/<name>, or a folder or one secret in these; your PGP key; an operator's access token
#                  in OIDC_ACCESS_TOKEN; a threshold of operators within a day. -e before=2026-12-18T12:00 takes the newest backup from
#                  before that time, in UTC. -e folder=teams/<team>/… restores secrets of a team. -e beside=true restores an overwritten
#                  secret as <name>.restored-<time>
# If interrupted   run it again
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

    # The secrets are written with a temporary policy. Without the lock, monitoring would report it as a manual change.
    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock

        - name: Open a backup with the operators' shares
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
