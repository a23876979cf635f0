# migration_moved: the time of the cutover, in seconds since the epoch.
- name: Read the declared audit devices
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: declare-audit

- name: Start recording legacy logins
  when: vault_server_audit_files | length > 0
  block:
    - name: Find the host's Python
      egi.secrets.platform:

    - name: Install the program with the unit that reads the audit log
      ansible.builtin.include_role:
        name: host_program
      vars:
        __host_program_spec: "{{ __migration_program }}"

    - name: Start the unit
      egi.secrets.units:
        units:
          - name: secrets-migration-uses.service
            files: [/etc/systemd/system/secrets-migration-uses.service, /usr/local/lib/secrets-migration]
