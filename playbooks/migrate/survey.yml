# Describes a running Vault: what it has, what becomes of it, and what its users will notice. Guide: docs/migration.md
#
# What it does   reads its configuration, and counts secrets and tokens. Changes nothing, and reads no secret
# What it needs  its hosts in the group old_vault, and its token in OLD_VAULT_TOKEN. Or -e from_snapshot=true, after
#                egi.secrets.migrate.prepare -e snapshot=<file> and the old keys
# Exit code      2 if something stops the move
---
- name: Survey the old service
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { from_snapshot: bool }
      run_once: true

    - name: Survey the old service
      ansible.builtin.import_role:
        name: migration
      vars:
        __migration_from_snapshot: "{{ from_snapshot | default(false) | egi.secrets.boolean }}"
      become: "{{ __migration_from_snapshot }}"  # with a token, no host is contacted over SSH

    - name: Fail if something stops the move
      ansible.builtin.fail:
        msg: "{{ migration_survey.blockers | join('\n') }}"
      run_once: true
      when: migration_survey.blockers | length > 0
