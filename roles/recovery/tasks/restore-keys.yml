# The controller keeps its own bundle until a server has accepted these keys.
- name: Record which keys the restore writes
  egi.secrets.host_files:
    files: "{{ __recovery_record_files }}"

- name: Write the unseal bundle of the backup
  ansible.builtin.copy:
    src: "{{ __recovery_opened_dir }}/unseal-bundle.json"
    dest: "{{ __recovery_config_dir }}/unseal-bundle.json"
    owner: root
    group: root
    mode: "0600"
    backup: true  # the existing bundle may have the shares of a later rekey
