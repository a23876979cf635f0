# A host that record-restore.yml has not reached would reject new backups as outdated.
- name: Read the time of the last restore
  ansible.builtin.import_tasks: read-restore-time.yml

- name: Copy the time of the last restore from the other hosts
  vars:
    __backup_last_restore: "{{ ansible_play_hosts | map('extract', hostvars) | map(attribute='__backup_restored', default=0) | max }}"
  when: __backup_last_restore | float > __backup_restored | float + 60  # hosts record the same restore some seconds apart
  block:
    - name: Record the missed restore
      egi.secrets.host_files:
        files:
          - path: "{{ __backup_state_dir }}/restore-missed"
            content: "{{ __backup_last_restore | string }}"
            owner: "{{ __backup_user }}"

    - name: Report the missed restore
      ansible.builtin.debug:
        msg: >-
          Another host reports that the cluster was restored on {{ '%Y-%m-%d at %H:%M' | strftime(__backup_last_restore | int, utc=true) }}
          UTC. {{ inventory_hostname }} accepts the backups of the restored cluster from now on.
