---
- name: Install the program and its units
  ansible.builtin.include_role:
    name: host_program
  vars:
    __host_program_spec: "{{ __backup_program }}"
    __host_program_files:
      - {path: "{{ __backup_config_dir }}", state: directory}
      - {path: "{{ __backup_config_dir }}/.ssh", state: directory}
      - {path: "{{ __backup_metrics_dir | dirname }}", state: directory}
      - {path: "{{ __backup_config_dir }}/approle", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_config_dir }}/ssh", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_state_dir }}", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_state_dir }}/gnupg", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ backup_directory }}", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_metrics_dir }}", state: directory, owner: "{{ __backup_user }}"}

- name: Warn if the host's baseline has disabled the account's shell
  egi.secrets.show:
    msg: >-
      WARNING: the account {{ __backup_user }} on {{ inventory_hostname }} has the shell {{ __backup_shell }}, so the host receives no
      backups. This playbook corrects the shell. If a security baseline has changed it, exempt the account there (dev-sec:
      os_ignore_users: [{{ __backup_user }}]). See docs/runbooks/replace-site.md#what-your-baseline-must-allow.
  vars:
    __backup_shell: "{{ __host_program_state.account.shell | default('') }}"  # from before the correction
  when: __backup_shell | basename in ['nologin', 'false', 'true']

- name: In check mode, skip the rest unless all hosts have the backup program
  ansible.builtin.meta: end_role
  when:
    - ansible_check_mode
    - __backup_in_run | map('extract', hostvars, ['__host_program_account', 'changed']) is any
      or __backup_library in __backup_in_run | map('extract', hostvars, ['__host_program_written', 'changed_paths']) | flatten

- name: Copy the server's binary to hosts that only store backups
  ansible.builtin.include_tasks: copy-binary.yml
  when: __backup_hosts | length > groups['vault'] | length
