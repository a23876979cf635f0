# migration_next: the fields that change. docs/names.md lists them.
- name: Record the state of the migration
  egi.secrets.host_files:
    files:
      - {path: "{{ __migration_dir }}", state: directory, mode: "0700"}
      - {path: "{{ __migration_dir }}/state.json", content: "{{ __migration_new_record | to_json }}", mode: "0600"}

- name: Set the state of the migration
  ansible.builtin.set_fact:
    migration_record: "{{ __migration_new_record }}"
