- name: Remove the snapshot from this controller
  ansible.builtin.file:
    path: "{{ migration_snapshot_file | expanduser | realpath }}"
    state: absent
  delegate_to: localhost
  become: false
  run_once: true
