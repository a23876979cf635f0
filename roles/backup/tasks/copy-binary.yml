# Runs on the controller only, with the settings of the first member.
- name: Download the release for hosts that only store backups
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: download-release

- name: Copy the server's binary, which is needed to verify backups
  ansible.builtin.copy:
    src: "{{ vault_server_release.path }}"
    dest: "{{ __backup_binary }}"
    owner: root
    group: root
    mode: "0755"
  when: not __backup_member
