- name: Stop the server
  ansible.builtin.systemd_service:
    name: "{{ __recovery_profile.unit }}"
    state: stopped

- name: Back up the Raft data, because no other copy may exist
  ansible.builtin.command:
    argv: [bash, -s, "{{ __recovery_data_dir }}"]
    stdin: "{{ lookup('ansible.builtin.file', 'copy-data') }}"
  changed_when: _task.result.stdout | length > 0
