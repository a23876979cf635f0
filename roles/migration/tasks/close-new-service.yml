# migration_lose_writes: continue even if users have written to the new service.
- name: Block user access to the new service, unless users have written to it
  block:
    - name: Block user access to the new hosts
      ansible.builtin.import_tasks: fence.yml
      vars: {migration_side: new, migration_closed: true}

    - name: Compare all secrets engines with the last snapshot
      when: not migration_lose_writes
      block:
        - name: Read the unseal bundle
          ansible.builtin.import_tasks: read-bundle.yml

        - name: Check that no user has written to the new service
          egi.secrets.check_no_writes:
            bundle: "{{ migration_bundle.content }}"
            snapshot: "{{ migration_snapshot_file }}"
          run_once: true
  rescue:
    - name: Restore user access to the new hosts
      ansible.builtin.import_tasks: fence.yml
      vars: {migration_side: new, migration_closed: false}

    - name: Abort the rollback
      ansible.builtin.fail:
        msg: >-
          Nothing was rolled back: see the error above. Users can still reach the new service. If it does not respond, or if you accept the
          loss of its writes, add -e lose_writes=true.
      run_once: true

- name: Record that the rollback has begun
  ansible.builtin.import_tasks: write-state.yml
  vars:
    migration_next: {state: returning}
