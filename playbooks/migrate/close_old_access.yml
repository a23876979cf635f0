# Removes the access that is left from the old service after a migration.
# Guide: docs/migration.md
#
# What it does    It revokes the old tokens and lockers, and deletes the old auth methods, roles, policies and groups that the
#                 inventory does not declare. It deletes no secrets from the mounts. With --check, it only lists what it would remove.
#                 If a step fails, it completes the other steps, and then fails with a list of what remains. It keeps the old roles and
#                 policies that users need until the declared ones have replaced them.
# Tokens          A token from before the cutover, or from an old role, or with an old policy, is revoked with its children.
#                 A declared client's token from after the cutover only loses its old policies, if its user has a locker.
#                 A token with a policy <name>.new loses that policy, so its user must log in again.
#                 A batch token without a parent cannot be revoked. It keeps its declared policies until it expires.
# Requirements    Run egi.secrets.site first. You need an operator's login (docs/playbooks.md).
# Safety checks   The run fails if it would lock out clients that have logged in since the cutover, or the owners of folders in the
#                 older layout. It also fails if a node's record of logins cannot be read. To accept that, add -e shut_out=true.
# Host down       Continues on the other hosts only with -e shut_out=true, because the logins at that node are unknown. It names the
#                 hosts that it has not reached.
# If interrupted  Run the playbook again.
---
- name: Disable legacy access after the migration
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { shut_out: bool }
      run_once: true

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Hold the lock while the service is changed
      block:
        - name: Take the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: lock
            rolespec_validate: false

        - name: Read which clients have logged in
          ansible.builtin.import_role:
            name: migration
            tasks_from: read-uses

        - name: Revoke the old tokens and lockers, and delete the old auth methods, roles, policies and groups
          egi.secrets.close_old_access:
            uses: "{{ __migration_known_uses }}"
            unread_nodes: "{{ __migration_without_uses }}"
            shut_out: "{{ shut_out | default(false) | egi.secrets.boolean }}"
          run_once: true
          register: migration_closing

        - name: Stop recording legacy logins
          ansible.builtin.import_role:
            name: migration
            tasks_from: stop-watching

      always:
        - name: Release the lock
          ansible.builtin.import_role:
            name: vault_cluster
            tasks_from: unlock

    - name: End the run
      egi.secrets.end_run:
        result: "{{ migration_closing.message }}"
        then: When a node is back, run this playbook again, so that it stops recording old logins.
      run_once: true
