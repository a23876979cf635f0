# Installs the release and writes the configuration for the next start. Restarts nothing, and does not change `current`.
- name: Check the inventory, the host and the release
  ansible.builtin.import_tasks: preflight.yml

- name: Wait until autopilot no longer lists removed members
  ansible.builtin.import_tasks: wait-for-members.yml
  when: __vault_server_raft_members.unlisted | length > 0

- name: Check that the inventory has all live members
  egi.secrets.validate:
    what: [cluster.listed_members]
    note: Nothing was changed.
  run_once: true

- name: Check the ports, the settings, the release and the certificate
  egi.secrets.validate:
    what: [server.settings, server.build, server.ca, server.certificate, server.tested_certificate]
  register: __vault_server_settings
  any_errors_fatal: true

- name: Test a release that no member runs yet
  ansible.builtin.include_role:
    name: vault_config
    tasks_from: try-release
  vars:
    __vault_config_try_before: upgrade
  when: vault_version not in __vault_server_releases_in_use

- name: Install the release
  ansible.builtin.import_tasks: install.yml

- name: Read the version of the installed binary
  ansible.builtin.command:
    argv: ["{{ __vault_server_binary }}", version]
  register: __vault_server_binary_version
  changed_when: false
  when: not ansible_check_mode and not __vault_server_decided.runs_binary

- name: Check that the installed binaries have the version of the inventory
  egi.secrets.validate:
    what: [cluster.installed_binaries]
  run_once: true

- name: Write the configuration, units and TLS files
  ansible.builtin.import_tasks: configure.yml

- name: Read which restarts are pending
  ansible.builtin.import_tasks: read-state.yml
