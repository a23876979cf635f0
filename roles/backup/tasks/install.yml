---
# A host that has its packages can be repaired while no Debian mirror can be reached.
- name: List the installed packages
  ansible.builtin.package_facts:
  failed_when: false  # it needs python3-apt, which the next task installs too

- name: Install the missing packages
  ansible.builtin.apt:
    name: "{{ __backup_packages }}"
    install_recommends: false
    update_cache: true  # a new host can have recent but empty package lists
  register: __backup_apt
  # Check mode does not update the package lists.
  changed_when: __backup_apt is changed or 'No package matching' in __backup_apt.msg | default('')
  failed_when: __backup_apt is failed and not (ansible_check_mode and __backup_apt is changed)
  when: ansible_facts.packages | default({}) is not superset(__backup_packages)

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

- name: Create the directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: root
    group: root
    mode: "0755"
  loop:
    - "{{ __backup_library }}"
    - "{{ __backup_library }}/backup"
    - "{{ __backup_config_dir }}"
    - "{{ __backup_config_dir }}/.ssh"
    - "{{ __backup_metrics_dir | dirname }}"

# Unlike `file`, this module does not follow a link that the user has put in the place of a directory.
- name: Create the user's directories
  egi.secrets.host_files:
    files:
      - {path: "{{ __backup_config_dir }}/approle", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_config_dir }}/ssh", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_state_dir }}", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_state_dir }}/gnupg", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ backup_directory }}", state: directory, owner: "{{ __backup_user }}", mode: "0700"}
      - {path: "{{ __backup_metrics_dir }}", state: directory, owner: "{{ __backup_user }}"}

- name: Write the command and its units
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - { src: program.j2, dest: /usr/local/bin/secrets-backup, mode: "0755" }
    - { src: secrets-backup.service.j2, dest: /etc/systemd/system/secrets-backup.service, mode: "0644" }
    - { src: secrets-backup.timer.j2, dest: /etc/systemd/system/secrets-backup.timer, mode: "0644" }
  loop_control: { label: "{{ item.dest }}" }

# The timer may start the program at any time, so its files change together.
- name: Write the program
  egi.secrets.host_files:
    files: "{{ 'plugins/module_utils/programs/backup' | egi.secrets.package_files(__backup_library ~ '/backup') }}"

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
