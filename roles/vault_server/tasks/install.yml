# Needs vault_server_release, from preflight.yml.
- name: Install nftables, logrotate and a time service
  egi.secrets.packages:
    names: [nftables, logrotate, time-daemon]
  register: __vault_server_packages

- name: Create the server's group and user
  ansible.builtin.include_tasks: create-account.yml
  when: vault_server_state.account != __vault_server_wanted_account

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
