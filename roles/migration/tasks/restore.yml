- name: Restore the snapshot on the first node
  when: inventory_hostname == __migration_first
  block:
    - name: Copy the snapshot to the first node
      ansible.builtin.copy:
        src: "{{ migration_snapshot_file }}"
        dest: "{{ __migration_dir }}/last.snap"
        owner: root
        group: root
        mode: "0600"

    - name: Restore the snapshot
      egi.secrets.restore_snapshot:
        socket: "{{ __migration_profile.paths.socket }}"
        data_dir: "{{ __migration_data_dir }}"
        snapshot: "{{ __migration_dir }}/last.snap"

    - name: Record that the server next starts with existing data, which a rekey requires
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: record-starts

    - name: Restart the server with the restored data
      ansible.builtin.systemd_service:
        name: "{{ __migration_profile.unit }}"
        state: restarted
