- name: Read the unseal bundle
  ansible.builtin.import_tasks: read-bundle.yml

- name: Keep the unseal bundle on this controller
  ansible.builtin.copy:
    content: "{{ migration_bundle.content | b64decode }}"
    dest: "{{ vault_cluster_bundle_file | expanduser | realpath }}"
    mode: "0600"
    force: false
  delegate_to: localhost
  become: false
  run_once: true

- name: Forget the old keys
  ansible.builtin.import_tasks: forget-keys.yml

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
