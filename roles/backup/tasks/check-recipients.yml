# Runs on the host that takes the backup.
- name: Read who can decrypt new backups
  ansible.builtin.slurp:
    src: "{{ __backup_config_dir }}/settings.json"  # it has no secret
  run_once: true
  register: __backup_source_file
  failed_when: false  # a host without backups

- name: Warn if the backup is encrypted to a PGP key that is not in the inventory
  egi.secrets.show:
    msg: "{{ __backup_outdated }}"
  vars:
    __backup_source: "{{ inventory_hostname }}"
    __backup_used: "{{ __backup_source_file.content | b64decode | from_json }}"
  run_once: true
  when:
    - __backup_source_file.content is defined
    - __backup_declared_keys | length > 0 and __backup_former | length > 0
