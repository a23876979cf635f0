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
  register:
    __host_program_state: _task.result
    __host_program_login_changed: "false"  # until login.yml stores credentials

- name: Create or correct the account of {{ __host_program_spec.command | basename }}
  ansible.builtin.include_tasks: create-account.yml
  register: __host_program_account  # if this is skipped, the result for an earlier program must not stay
  when: __host_program_spec.user is defined and __host_program_state.account != __host_program_user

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
  register:
    __host_program_written: _task.result
    __host_program_compiled: >-
      _task.result is not changed and __host_program_state.compiled | symmetric_difference(__host_program_python_files) == []
  when: not (ansible_check_mode and __host_program_account is changed)  # the owner would not exist

# An undefined variable in this condition would end the playbook without its `always` sections.
- name: Stop here if the code is compiled and the owners are right
  ansible.builtin.meta: end_role
  when: __host_program_compiled | default(false) and __host_program_state.owns_all | default(false)

- name: Compile the code, and delete that of other releases
  ansible.builtin.command:
    argv: "{{ ['sh', '-s', ansible_facts.egi_secrets_python, __host_program_library] + __host_program_python_files }}"
    stdin: "{{ lookup('ansible.builtin.file', 'compile') }}"
    chdir: /
  changed_when: _task.result.stdout | length > 0
  when: not ansible_check_mode and not __host_program_compiled

- name: Repair the owner of the user's files
  ansible.builtin.import_tasks: repair-owner.yml
  when: not __host_program_state.owns_all
