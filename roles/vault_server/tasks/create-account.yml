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
