- name: Install the missing packages
  egi.secrets.packages:
    names: "{{ __host_program_spec.packages }}"
  when: __host_program_spec.packages is defined

# Each call of a module is costly, so the tasks for the account, the bytecode and the owners run only if this read shows a need.
- name: Read the account, the code and the credentials of {{ __host_program_spec.command | basename }}
  egi.secrets.program_state:
    library: "{{ __host_program_library }}"
    user: "{{ __host_program_owner }}"
    owned: "{{ __host_program_spec.owned | default([]) }}"
    credentials: "{{ __host_program_spec.login.directory | default(omit) }}"
    paths: "{{ __host_program_look_for | default([]) }}"
  register: __host_program_state

# useradd creates no group if login.defs has USERGROUPS_ENAB no.
- name: Create the group of {{ __host_program_spec.command | basename }}
  ansible.builtin.group:
    name: "{{ __host_program_spec.user.name }}"
    system: true
  register: __host_program_group
  when: __host_program_spec.user is defined and __host_program_state.account != __host_program_user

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
  when: __host_program_group is not skipped

# Ansible takes the password of the module `user` for a secret. With `*`, it would hide each asterisk in the rest of the run's output.
- name: Set the password field of the user of {{ __host_program_spec.command | basename }}
  ansible.builtin.command:
    argv: [usermod, --password, "{{ __host_program_spec.user.password }}", "{{ __host_program_spec.user.name }}"]
  changed_when: true
  when:
    - __host_program_spec.user.password is defined
    - __host_program_state.account.password | default('') != __host_program_spec.user.password

# A timer or cron may start the program at any time, so its files change together.
- name: Write the code, the files and the units of {{ __host_program_spec.command | basename }}
  egi.secrets.host_files:
    files: >-
      {{ __host_program_package + __host_program_files | default([]) + __host_program_command
         + dict(__host_program_unit_files | zip(__host_program_unit_texts)) | dict2items(key_name='path', value_name='content') }}
  vars:
    __host_program_command:
      - { path: "{{ __host_program_library }}/launcher.conf", content: "{{ lookup('ansible.builtin.template', 'launcher.conf.j2') }}" }
      - path: "{{ __host_program_spec.command }}"
        content: "{{ lookup('ansible.builtin.file', 'launcher', rstrip=false) }}"
        mode: "0755"
    __host_program_unit_texts: "{{ query('ansible.builtin.template', *(__host_program_units | map('regex_replace', '$', '.j2'))) }}"
  register: __host_program_written
  when: not (ansible_check_mode and __host_program_account is changed)  # the owner would not exist

- name: Compile the code, and delete that of other releases
  ansible.builtin.command:
    argv: "{{ ['sh', '-s', ansible_facts.egi_secrets_python, __host_program_library] + __host_program_python_files }}"
    stdin: "{{ lookup('ansible.builtin.file', 'compile') }}"
    chdir: /
  vars:
    __host_program_python_files: "{{ __host_program_package | selectattr('content', 'defined') | map(attribute='path') }}"
  changed_when: _task.result.stdout | length > 0
  when:
    - not ansible_check_mode
    - __host_program_written is changed or __host_program_state.compiled | symmetric_difference(__host_program_python_files) != []

- name: Repair the owner of the user's files
  ansible.builtin.import_tasks: repair-owner.yml
  when: not __host_program_state.owns_all
