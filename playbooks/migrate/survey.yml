# Reports what a running Vault contains, what a migration would change, and what users would notice.
# Guide: docs/migration.md
#
# What it does    It reads the configuration of the old service, and counts its secrets and tokens. It changes nothing, and reads no
#                 secret. It compares the paths and capabilities of each old policy and role with those after close_old_access, but not
#                 parameter constraints or deny rules. It lists what the token may not read under "Not checked".
# Requirements    Put the old hosts into the group old_vault. You need a token of the old service in OLD_VAULT_TOKEN.
# Options         -e from_snapshot=true surveys a snapshot instead. First run egi.secrets.migrate.prepare -e snapshot=<file>, and have
#                 the key holders enter the old unseal keys. Add --ask-become-pass.
# Host down       Not affected, unless it reads a snapshot on the first new node.
# Exit code       The exit code is 2 if something blocks the migration.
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

    - name: Check that nothing blocks the migration
      ansible.builtin.fail:
        msg: "{{ migration_survey.blockers | join('\n') }}"
      run_once: true
      when: migration_survey.blockers | length > 0
