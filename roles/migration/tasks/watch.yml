# migration_moved: when the service moved, in seconds since the epoch.
- name: Read the declared audit devices
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: declare-audit

- name: Note when the old logins are used
  when: vault_server_audit_files | length > 0
  block:
    - name: Write the unit that reads the audit log
      ansible.builtin.template:
        src: uses.service.j2
        dest: /etc/systemd/system/secrets-migration-uses.service
        owner: root
        group: root
        mode: "0644"

    - name: Start the unit
      ansible.builtin.systemd_service:
        name: secrets-migration-uses.service
        state: restarted
        enabled: true
        daemon_reload: true
