# A part of apply.yml, for a configuration that deletes or converts secrets. Nothing was changed yet.
- name: Back up the secrets that the run destroys
  ansible.builtin.include_role:
    name: backup
    tasks_from: before-deletion
  vars:
    __backup_deleted: "{{ vault_config_outcome.endangered | map(attribute='id') | join(', ') }}"
    __backup_change: "{{ vault_config_outcome.endangered | map(attribute='change') | unique | join(' or ') }}"

- name: Apply the configuration, or only revoke if the backup has failed
  ansible.builtin.import_tasks: apply-once.yml
  vars:
    __vault_config_backup_first: false
    __vault_config_backup_failed: "{{ not __backup_attempt.name }}"
