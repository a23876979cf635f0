# The watch on each node. The role vault_config writes the teams' mounts, logins and policies.
- name: Validate the teams
  egi.secrets.teams:
    validate_only: true
    teams: "{{ team_secrets_teams }}"
  run_once: true
  register: __team_secrets_valid

- name: Look up the audit files
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: declare-audit

- name: Require an audit file
  ansible.builtin.assert:
    that: vault_server_audit_files | length > 0
    fail_msg: Teams need a device with a file_path in vault_server_audit_devices, to notice reads of root passwords. Add one.
    quiet: true

- name: Check that the host is supported
  egi.secrets.platform:

- name: Create the user
  ansible.builtin.user:
    name: "{{ __team_secrets_user }}"
    comment: Reminders and alerts for the secrets of teams
    system: true
    home: "{{ __team_secrets_state_dir }}"
    create_home: false
    shell: /usr/sbin/nologin
  register: __team_secrets_account

- name: Continue in check mode only if the watch is installed
  ansible.builtin.meta: end_role
  when: ansible_check_mode and __team_secrets_account is changed

# The timer may start the program at any time, so its files change together.
- name: Write the program, its settings and its directories
  egi.secrets.host_files:
    files: "{{ __team_secrets_files + __team_secrets_program }}"
  vars:
    __team_secrets_program: "{{ 'plugins/module_utils/programs/teams' | egi.secrets.package_files(__team_secrets_library ~ '/teams') }}"
    __team_secrets_files:
      - { path: "{{ __team_secrets_library }}", state: directory }
      - { path: "{{ __team_secrets_library }}/teams", state: directory }
      - { path: "{{ __team_secrets_state_dir }}", state: directory, owner: "{{ __team_secrets_user }}", mode: "0700" }
      - { path: "{{ __team_secrets_metrics_dir | dirname }}", state: directory }
      - { path: "{{ __team_secrets_metrics_dir }}", state: directory, owner: "{{ __team_secrets_user }}" }
      - { path: "{{ __team_secrets_config_dir }}", state: directory }
      - { path: "{{ __team_secrets_config_dir }}/settings.json", content: "{{ lookup('ansible.builtin.template', 'settings.json.j2') }}" }
      - path: "{{ __team_secrets_config_dir }}/ca.crt"
        content: "{{ lookup('egi.secrets.pem', vault_cluster_ca_file, variable='vault_cluster_ca_file') }}"

# Unlike `file` with `recurse`, this follows no link that the user has made.
- name: Repair the owner of the user's files
  ansible.builtin.command:
    argv: >-
      {{ ['find', __team_secrets_state_dir, __team_secrets_metrics_dir, '-ignore_readdir_race', '-xdev', '!', '-user', __team_secrets_user,
          '(', '-type', 'd', '-o', '-links', '1', ')', '-print']
         + ([] if ansible_check_mode else ['-execdir', 'chown', '--no-dereference', __team_secrets_user ~ ':', '{}', '+']) }}
    chdir: /
  register: __team_secrets_owners
  changed_when: __team_secrets_owners.stdout | length > 0
  failed_when: __team_secrets_owners.rc != 0 and not ansible_check_mode  # check mode has not created the directories
  check_mode: false

- name: Write the command and its units
  egi.secrets.host_files:
    files:
      - path: /usr/local/sbin/team-watch
        content: "{{ lookup('ansible.builtin.template', 'team-watch.j2') }}"
        mode: "0755"
      - path: /etc/systemd/system/team-watch.service
        content: "{{ lookup('ansible.builtin.template', 'team-watch.service.j2') }}"
      - path: /etc/systemd/system/team-watch.timer
        content: "{{ lookup('ansible.builtin.template', 'team-watch.timer.j2') }}"

- name: Give the node its login
  ansible.builtin.import_tasks: credentials.yml
  vars:
    __team_secrets_login: { role: team-watch, dir: "{{ __team_secrets_config_dir }}", owner: "{{ __team_secrets_user }}" }
    __team_secrets_login_hosts: "{{ groups['vault'] }}"

- name: Start the timer
  ansible.builtin.systemd_service:
    name: team-watch.timer
    enabled: true
    state: started
    daemon_reload: true
  when: __team_secrets_has_login

# It reports changes of rights from its first run on.
- name: Run the watch for the first time  # noqa: command-instead-of-module (the module has no `creates`)
  ansible.builtin.command:
    cmd: systemctl start team-watch.service
    creates: "{{ __team_secrets_state_dir }}/report.json"
  when: __team_secrets_has_login
