# Runs on the host that takes the backup.
- name: Read who can decrypt new backups
  ansible.builtin.slurp:
    src: "{{ __backup_config_dir }}/settings.json"  # it has no secret
  run_once: true
  register: __backup_source_file
  failed_when: false  # the next task tells a host without backups from a failed read

- name: Warn if the backup is encrypted to a PGP key that is not in the inventory
  egi.secrets.show:
    msg: "{{ __backup_warnings | join(' ') }}"
  vars:
    __backup_warnings: >-
      {{ __backup_source_file
         | egi.secrets.recipient_warnings(inventory_hostname, hostvars[inventory_hostname].vault_cluster_operators | default([])) }}
  run_once: true
  when: __backup_warnings | length > 0
