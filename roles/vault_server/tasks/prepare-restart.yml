# Installs the release and writes the configuration for the next start. Restarts nothing, and does not change `current`.
- name: Check the inventory, the host and the release
  ansible.builtin.import_tasks: preflight.yml

# A server reads its certificate at each start, and the rollback of a restart does not restore it.
- name: Refuse to restart with an untested certificate
  ansible.builtin.assert:
    that: vault_server_state.reload_pending | length == 0 or not __vault_server_decided.defer_certificate
    fail_msg: >-
      The certificate on the disk of {{ inventory_hostname }} is not the one that it serves, and was not tested. Run
      egi.secrets.operate.rotate_tls first. No server was restarted.
    quiet: true

- name: Check that all live members are in the inventory
  ansible.builtin.include_tasks: refuse-unlisted-members.yml
  when: __vault_server_unlisted_members | length > 0

- name: Check the ports, and the changes of settings
  ansible.builtin.import_tasks: check-settings.yml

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
  when: not ansible_check_mode

- name: Fail if the binary's version differs from vault_version
  ansible.builtin.assert:
    that: ('v' ~ vault_version) in (__vault_server_binary_version.stdout | replace(',', ' ') | split)
    fail_msg: >-
      {{ __vault_server_binary }} on {{ inventory_hostname }} reports the version '{{ __vault_server_binary_version.stdout }}', but
      vault_version is '{{ vault_version }}'. Correct vault_version, or the release that vault_server_source selects.
    quiet: true
  when: not ansible_check_mode

- name: Write the configuration, units and TLS files
  ansible.builtin.import_tasks: configure.yml

- name: Read which restarts are pending
  ansible.builtin.import_tasks: read-state.yml
