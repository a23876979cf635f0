# Needs vault_server_state. Keeps the running release and the one before it. A newer release may have failed to start.
- name: Remove other releases
  ansible.builtin.file:
    path: "{{ __vault_server_paths.install_dir }}/{{ item }}"
    state: absent
  loop: "{{ vault_server_state.versions.installed | difference([vault_version]) | difference(__vault_server_earlier[-1:]) }}"
  when: vault_server_state.versions.running == vault_version and vault_server_state.versions.current == vault_version
  vars:
    __vault_server_earlier: >-
      {{ vault_server_state.versions.installed | select('version', vault_version, '<') | community.general.version_sort }}
