# Runs on the first node.
- name: Copy the snapshot to the node
  ansible.builtin.copy:
    src: "{{ __recovery_opened.snapshot }}"
    dest: "{{ __recovery_snapshot }}"
    owner: root
    group: root
    mode: "0600"

- name: Mark the restore as in progress
  egi.secrets.host_files:
    files: >-
      {{ [__recovery_after_restore] + __recovery_record_files
         + [{'path': __recovery_marker, 'content': __recovery_opened.sha256, 'mode': '0600'}] }}

- name: Restart the server for the upload
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: start-for-upload

- name: Restore the snapshot
  egi.secrets.restore_snapshot:
    socket: "{{ __recovery_profile.paths.socket }}"
    data_dir: "{{ __recovery_data_dir }}"
    snapshot: "{{ __recovery_snapshot }}"

- name: Record that the server next starts with existing data, which a rekey requires
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: record-starts

- name: Restart the server with the restored data
  ansible.builtin.systemd_service:
    name: "{{ __recovery_profile.unit }}"
    state: restarted

- name: Remove the copy of the snapshot
  ansible.builtin.file:
    path: "{{ __recovery_snapshot }}"
    state: absent
