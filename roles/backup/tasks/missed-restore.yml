# A host that record-restore.yml has not reached would reject new backups as outdated.
- name: Read the time of the last restore
  ansible.builtin.command:
    argv: [grep, --no-filename, -sxE, "[0-9]+([.][0-9]+)?", "{{ __backup_state_dir }}/restored", "{{ __backup_state_dir }}/restore-missed"]
  register: __backup_restores
  changed_when: false
  failed_when: false  # usually there are no such files. The backup job reports one that it cannot read
  check_mode: false

- name: Copy the time of the last restore from the other hosts
  vars:
    __backup_own_restore: "{{ (__backup_restores.stdout_lines | default([]) + [0]) | map('float') | max }}"
    __backup_last_restore: >-
      {{ (ansible_play_hosts | map('extract', hostvars) | map(attribute='__backup_restores.stdout_lines', default=[]) | flatten + [0])
         | map('float') | select('le', now().timestamp()) | max }}
  when: __backup_last_restore | float > __backup_own_restore | float + 60  # hosts record the same restore some seconds apart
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
