---
- name: Install the missing packages
  egi.secrets.packages:
    names: "{{ __backup_packages }}"

- name: Create the user
  ansible.builtin.user:
    name: "{{ __backup_user }}"
    comment: Backups of the secret management service
    system: true
    home: "{{ __backup_config_dir }}"  # root's, so that the user cannot change who may log in
    create_home: false
    shell: /bin/sh  # sshd runs the one command of each key with it
    password: "*"
  register: __backup_account

- name: Continue in check mode only if the backups are installed on all hosts
  ansible.builtin.meta: end_role
  when:
    - ansible_check_mode
    - __backup_hosts | map('extract', hostvars, ['__backup_account', 'changed']) is any

# The timer may start the program at any time, so its files change together.
- name: Write the directories, the program and its units
  egi.secrets.host_files:
    files: "{{ __backup_directories + __backup_program + __backup_command_and_units }}"
  vars:
    __backup_directories:
      - {path: "{{ __backup_library }}", state: directory}
      - {path: "{{ __backup_library }}/backup", state: directory}
      - {path: "{{ __backup_config_dir }}", state: directory}
      - {path: "{{ __backup_config_dir }}/.ssh", state: directory}
      - {path: "{{ __backup_metrics_dir | dirname }}", state: directory}
      - {path: "{{ __backup_config_dir }}/approle", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_config_dir }}/ssh", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_state_dir }}", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_state_dir }}/gnupg", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ backup_directory }}", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_metrics_dir }}", state: directory, owner: "{{ __backup_user }}"}
    __backup_program: "{{ 'plugins/module_utils/programs/backup' | egi.secrets.package_files(__backup_library ~ '/backup') }}"
    __backup_command_and_units:
      - path: /usr/local/bin/secrets-backup
        content: "{{ lookup('ansible.builtin.template', 'program.j2') }}"
        mode: "0755"
      - path: /etc/systemd/system/secrets-backup.service
        content: "{{ lookup('ansible.builtin.template', 'secrets-backup.service.j2') }}"
      - path: /etc/systemd/system/secrets-backup.timer
        content: "{{ lookup('ansible.builtin.template', 'secrets-backup.timer.j2') }}"

# Unlike `file` with `recurse`, this follows no link that the user has made. record-restore.yml writes `restored` as root.
- name: Repair the owner of the user's files
  ansible.builtin.command:
    argv: >-
      {{ ['find', __backup_state_dir, backup_directory, __backup_metrics_dir,
          __backup_config_dir ~ '/ssh', '-ignore_readdir_race', '-xdev',
          '(', '-name', 'lost+found', '-o', '-name', 'restored', ')', '-prune', '-o',
          '!', '-user', __backup_user, '(', '-type', 'd', '-o', '-links', '1', ')', '-print']
         + ([] if ansible_check_mode else ['-execdir', 'chown', '--no-dereference', __backup_user ~ ':', '{}', '+']) }}
    chdir: /
  register: __backup_owners
  changed_when: __backup_owners.stdout | length > 0
  failed_when: __backup_owners.rc != 0 and not ansible_check_mode  # check mode has not created the directories
  check_mode: false

# Runs on the controller only, with the settings of the first member.
- name: Download the release for hosts that only store backups
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: download-release
  when: __backup_hosts | length > groups['vault'] | length

- name: Copy the binary to verify backups with
  ansible.builtin.copy:
    src: "{{ vault_server_release.path }}"
    dest: "{{ __backup_binary }}"
    owner: root
    group: root
    mode: "0755"
  when: not __backup_member
