# For a host that is not a member. Needs vault_server_wipe (whether to delete its data), and the vault_server_data_dir of that host:
# a delegated task has the variables of the host that delegates it.
- name: Stop and disable the server
  ansible.builtin.systemd_service:
    name: "{{ __vault_server_profile.unit }}"
    state: stopped
    enabled: false
  failed_when: _task.result is failed and 'not find' not in _task.result.msg | default('')

- name: Remove the database
  ansible.builtin.file:
    path: "{{ vault_server_data_dir }}/vault.db"
    state: absent
  when: vault_server_wipe

- name: Remove the TLS files, the files for a rollback, and the record of a recovery
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - "{{ __vault_server_tls_dir }}"
    - "{{ __vault_server_previous_tls_dir }}"
    - "{{ __vault_server_previous_dir }}"
    - "{{ __vault_server_recovery_record }}"
  when: vault_server_wipe

- name: Remove the unseal bundles and the record of root token attempts
  ansible.builtin.command:
    argv:
      [find, "{{ __vault_server_paths.config_dir }}", -maxdepth, "1", "(", -name, "unseal-bundle*.json*", -o, -name, root-attempt.json,
       ")", -print, -delete]
  changed_when: _task.result.stdout | length > 0
  failed_when: _task.result is failed and 'No such file' not in _task.result.stderr | default('')
  when: vault_server_wipe

# Late, because the Raft log shows that the host has data: after an interruption, the next run continues. The directory itself stays;
# it can be a mount point.
- name: Remove the Raft log and all other data
  ansible.builtin.command:
    argv: [find, "{{ vault_server_data_dir }}", -mindepth, "1", "!", -path, "{{ vault_server_data_dir }}/restore.json", -print, -delete]
  changed_when: _task.result.stdout | length > 0
  failed_when: _task.result is failed and 'No such file' not in _task.result.stderr | default('')
  when: vault_server_wipe

# Last, so that the record describes the data for as long as any is left.
- name: Remove the marker and the record of a restore
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - "{{ __vault_server_paths.config_dir }}/restore-in-progress"
    - "{{ __vault_server_paths.config_dir }}/restore.json"
    - "{{ __vault_server_paths.config_dir }}/restore-abandoned.json"
    - "{{ __vault_server_paths.config_dir }}/after-restore"
    - "{{ vault_server_data_dir }}/restore.json"
  when: vault_server_wipe
