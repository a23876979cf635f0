# Changes nothing. Only a rehearsal reads every secret from the new server, because that would make the downtime too long.
- name: Require a passed rehearsal, unless an interrupted cutover has locked the users out
  when: not (migration_record.rehearsal_passed | default(false) or accept_data_loss | default(false) | egi.secrets.boolean)
  run_once: true
  block:
    - name: Find out whether the old hosts are closed to users
      ansible.builtin.systemd_service:
        name: "{{ __migration_fence }}"
      delegate_to: "{{ item }}"
      loop: "{{ __migration_old_up }}"
      register: __migration_old_fences

    - name: Check that an interrupted cutover has closed them
      ansible.builtin.assert:
        that: "'active' in __migration_old_fences.results | map(attribute='status.ActiveState', default='')"
        fail_msg: >-
          The rehearsal is missing or has failed, so the new service may be unable to return some secrets. Run
          egi.secrets.migrate.rehearse. To migrate without it, add -e accept_data_loss=true. The old service is still open.
        quiet: true
