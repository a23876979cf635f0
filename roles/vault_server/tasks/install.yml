# Needs vault_server_release, from preflight.yml.
- name: Check that the running binary is the release
  ansible.builtin.import_tasks: check-build.yml

- name: Install nftables, logrotate and a time service
  egi.secrets.packages:
    names: [nftables, logrotate, time-daemon]
  register: __vault_server_packages

# useradd creates no group if login.defs has USERGROUPS_ENAB no.
- name: Create the server's group
  ansible.builtin.group:
    name: "{{ __vault_server_user }}"
    system: true
  register: __vault_server_group
  when: vault_server_state.account != __vault_server_wanted_account

- name: Create the server's user
  ansible.builtin.user:
    name: "{{ __vault_server_user }}"
    group: "{{ omit if ansible_check_mode and __vault_server_group is changed else __vault_server_user }}"
    comment: "{{ __vault_server_wanted_account.comment }}"
    system: true
    shell: "{{ __vault_server_wanted_account.shell }}"
    home: "{{ __vault_server_wanted_account.home }}"
    create_home: false
    password_lock: true
  register: __vault_server_account
  when: __vault_server_group is not skipped

# The state has the checksum already. `copy` would read 180 MB again, on the host and on the controller.
- name: Copy the binary
  ansible.builtin.copy:
    src: "{{ vault_server_release.path }}"
    dest: "{{ __vault_server_version_dir }}/"  # with the slash, missing directories are created
    owner: root
    group: root
    mode: "0755"
    directory_mode: "0755"
  register: __vault_server_binary_copy
  when: vault_server_state.binary != dict(sha256=vault_server_release.sha256, uid=0, gid=0, mode='0755')
