- name: Stop noting the use of old logins
  ansible.builtin.import_tasks: stop-watching.yml

- name: Record that the Raft log will begin anew
  ansible.builtin.include_role:
    name: backup
    tasks_from: record-restore

- name: Stop the backups
  ansible.builtin.include_role:
    name: backup
    tasks_from: retire

- name: Stop and disable the server
  ansible.builtin.systemd_service:
    name: "{{ __migration_profile.unit }}"
    state: stopped
    enabled: false

# It opens the backups of the abandoned cluster, and would be in the way of the next move.
- name: Move this controller's unseal bundle away
  ansible.builtin.command:
    argv: [mv, "{{ __migration_own_bundle }}", "{{ __migration_own_bundle }}.rolled-back-{{ migration_record.moved }}"]
    removes: "{{ __migration_own_bundle }}"
  vars:
    __migration_own_bundle: "{{ vault_cluster_bundle_file | expanduser | realpath }}"
  delegate_to: localhost
  become: false
  run_once: true

- name: Delete the data, which has no write of a user
  ansible.builtin.import_tasks: wipe.yml
  when: not migration_record.keep_data

# Without this file, no playbook deletes the data that is left.
- name: Remove the state of the migration
  ansible.builtin.file:
    path: "{{ __migration_dir }}"
    state: absent
