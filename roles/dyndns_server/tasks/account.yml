# useradd creates no group if login.defs has USERGROUPS_ENAB no.
- name: Create the service's group
  ansible.builtin.group:
    name: dyndns
    system: true
  register: __dyndns_server_group

- name: Create the service's user
  ansible.builtin.user:
    name: dyndns
    group: "{{ omit if ansible_check_mode and __dyndns_server_group is changed else 'dyndns' }}"
    comment: "{{ __dyndns_server_account.comment }}"
    system: true
    shell: "{{ __dyndns_server_account.shell }}"
    home: "{{ __dyndns_server_account.home }}"
    create_home: false
    password_lock: true
