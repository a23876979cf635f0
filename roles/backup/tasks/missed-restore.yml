# A host that record-restore.yml has not reached would reject new backups as outdated.
- name: Read the time of the last restore
  ansible.builtin.import_tasks: read-restore-time.yml

- name: Copy the time of the last restore from the other hosts
  vars:
    __backup_last_restore: "{{ ansible_play_hosts | map('extract', hostvars) | map(attribute='__backup_restored', default=0) | max }}"
  block:
    - name: Record the missed restore
      egi.secrets.host_files:
        files:
          - path: "{{ __backup_state_dir }}/restore-missed"
            content: "{{ __backup_last_restore | string }}"
            owner: "{{ __backup_user }}"
      register: __backup_missed
      when: __backup_last_restore | float > __backup_restored | float + 60  # hosts record the same restore some seconds apart

    - name: Report the missed restore
      egi.secrets.show:
        msg: >-
          Another host reports that the cluster was restored on {{ '%Y-%m-%d at %H:%M' | strftime(__backup_last_restore | int, utc=true) }}
          UTC. From now on, the backups of the restored cluster are also accepted by {{ __backup_late_hosts | join(', ') }}.
      vars:
        __backup_late_hosts: >-
          {{ __backup_in_run | map('extract', hostvars) | selectattr('__backup_missed', 'changed') | map(attribute='inventory_hostname') }}
      run_once: true
      when: __backup_late_hosts | length > 0
