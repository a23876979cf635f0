- name: Stop recording legacy logins
  ansible.builtin.import_tasks: stop-watching.yml

- name: Record that the Raft index will be reset
  ansible.builtin.include_role:
    name: backup
    tasks_from: record-restore

- name: Stop the backups
  ansible.builtin.include_role:
    name: backup
    tasks_from: retire

- name: Remove the heartbeat
  ansible.builtin.include_role:
    name: monitoring
    tasks_from: remove-heartbeat

- name: Remove the health check of user access
  ansible.builtin.include_role:
    name: monitoring
    tasks_from: remove-users-path

- name: Remove the monitoring of team secrets
  ansible.builtin.include_role:
    name: team_secrets
    tasks_from: remove

- name: Remove auto-unseal
  ansible.builtin.include_role:
    name: auto_unseal
    tasks_from: remove

- name: Stop the renewal of the certificate
  ansible.builtin.include_role:
    name: node_certificate
    tasks_from: retire
  vars:
    node_certificate_wipe: false

- name: Stop and disable the server
  ansible.builtin.systemd_service:
    name: "{{ __migration_profile.unit }}"
    state: stopped
    enabled: false
  failed_when: _task.result is failed and 'not find' not in _task.result.msg | default('')  # a reinstalled host has no server

# The bundle is needed for the backups of the abandoned cluster, but would block the next migration if it stayed in place.
- name: Move this controller's unseal bundle away
  ansible.builtin.command:
    argv: [mv, "{{ __migration_own_bundle }}", "{{ __migration_own_bundle }}.rolled-back-{{ migration_record.moved }}"]
    removes: "{{ __migration_own_bundle }}"
  vars:
    __migration_own_bundle: "{{ vault_cluster_bundle_file | expanduser | realpath }}"
  delegate_to: localhost
  become: false
  run_once: true

- name: Move the data and the unseal bundle aside
  ansible.builtin.command:
    argv: [bash, -s, "{{ __migration_data_dir }}", "{{ __migration_profile.paths.config_dir }}", "{{ __migration_kept_dir }}"]
    stdin: "{{ lookup('ansible.builtin.file', 'keep-data') }}"
    removes: "{{ __migration_data_dir }}"
  changed_when: _task.result is changed and _task.result.stdout | length > 0

- name: Empty the data directory for the next migration
  ansible.builtin.import_tasks: wipe.yml

- name: Report where the data is
  egi.secrets.show:
    msg:
      - The data of the new service and its unseal bundle are kept in {{ __migration_kept_dir }} on {{ __migration_new_up | join(', ') }}.
      - To read the data, start a temporary server with it, and unseal it with the new shares (docs/migration.md#open-the-kept-data).
      - Delete these directories when users have confirmed that they need nothing that was created after the cutover.
  run_once: true

- name: Remove the state of the migration
  ansible.builtin.file:
    path: "{{ __migration_dir }}"
    state: absent
  when: __migration_new_skipped | length == 0

# The state `returning` overrides the state `serving` of a skipped host. The run that retires that host must not move the names again,
# because the old cron script manages them by then.
- name: Record that only the skipped hosts remain to be retired
  ansible.builtin.import_tasks: write-state.yml
  vars:
    migration_next: {names: {}}
  when: __migration_new_skipped | length > 0
