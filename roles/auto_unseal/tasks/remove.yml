# Also runs on former members. Debian's packages stay installed, but start no service.
- name: Find out whether auto-unseal is installed
  ansible.builtin.import_tasks: look.yml

- name: Remove the keys, the program and its units
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec: "{{ __auto_unseal_program }}"
  when: auto_unseal_installed.stat.exists
