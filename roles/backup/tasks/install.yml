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

- name: In check mode, skip the rest unless all hosts have the backup program
  ansible.builtin.meta: end_role
  when:
    - ansible_check_mode
    - __backup_in_run | map('extract', hostvars, ['__host_program_account', 'changed']) is any
      or __backup_library in __backup_in_run | map('extract', hostvars, ['__host_program_written', 'changed_paths']) | flatten

- name: Copy the server's binary to hosts that only store backups
  ansible.builtin.include_tasks: copy-binary.yml
  when: __backup_hosts | length > groups['vault'] | length
