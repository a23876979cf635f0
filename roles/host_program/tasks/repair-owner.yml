# Unlike `file` with `recurse`, this follows no link that the user has made. A restore writes `restored` for the backups as root.
- name: Repair the owner of the user's files
  ansible.builtin.command:
    argv: >-
      {{ ['find'] + __host_program_spec.owned
         + ['-ignore_readdir_race', '-xdev', '(', '-name', 'lost+found', '-o', '-name', 'restored', ')', '-prune', '-o',
            '!', '-user', __host_program_owner, '(', '-type', 'd', '-o', '-links', '1', ')', '-print']
         + ([] if ansible_check_mode else ['-execdir', 'chown', '--no-dereference', __host_program_owner ~ ':', '{}', '+']) }}
    chdir: /
  changed_when: _task.result.stdout | length > 0
  failed_when: _task.result.rc != 0 and not ansible_check_mode  # check mode has not created the directories
  check_mode: false
