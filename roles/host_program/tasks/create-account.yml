- name: Warn if the host's baseline has disabled the account's shell
  egi.secrets.show:
    msg: >-
      WARNING: the account {{ __host_program_owner }} on {{ inventory_hostname }} has the shell {{ __host_program_state.account.shell }},
      so {{ __host_program_spec.user.without_shell }}. This playbook corrects the shell. If a security baseline has changed it, exempt the
      account there (dev-sec: os_ignore_users: [{{ __host_program_owner }}]).
      See docs/runbooks/replace-site.md#what-your-baseline-must-allow.
  when:
    - __host_program_spec.user.without_shell is defined
    - __host_program_state.account.shell | default('') | basename in ['nologin', 'false', 'true']

# useradd creates no group if login.defs has USERGROUPS_ENAB no.
- name: Create the group of {{ __host_program_spec.command | basename }}
  ansible.builtin.group:
    name: "{{ __host_program_spec.user.name }}"
    system: true
  register: __host_program_group

- name: Create the user of {{ __host_program_spec.command | basename }}
  ansible.builtin.user:
    name: "{{ __host_program_spec.user.name }}"
    group: "{{ omit if ansible_check_mode and __host_program_group is changed else __host_program_spec.user.name }}"
    comment: "{{ __host_program_user.comment }}"
    system: true
    home: "{{ __host_program_user.home }}"
    create_home: false
    shell: "{{ __host_program_user.shell }}"
    password_lock: "{{ omit if __host_program_spec.user.password is defined else true }}"
  register: __host_program_account

# Ansible takes the password of the module `user` for a secret. With `*`, it would hide each asterisk in the rest of the run's output.
- name: Set the password field of the user of {{ __host_program_spec.command | basename }}
  ansible.builtin.command:
    argv: [usermod, --password, "{{ __host_program_spec.user.password }}", "{{ __host_program_spec.user.name }}"]
  changed_when: true
  when:
    - __host_program_spec.user.password is defined
    - __host_program_state.account.password | default('') != __host_program_spec.user.password
