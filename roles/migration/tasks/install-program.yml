- name: Write the program
  egi.secrets.host_files:
    files: "{{ __migration_program_dirs + __migration_program_files }}"

- name: Write the command
  ansible.builtin.template:
    src: program.j2
    dest: /usr/local/bin/secrets-migration
    owner: root
    group: root
    mode: "0755"
