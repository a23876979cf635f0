# Applies the configuration, or plans it in check mode. Sets vault_config_outcome.
- name: Apply the configuration, unless that would destroy secrets
  ansible.builtin.import_tasks: apply-once.yml
  vars:
    __vault_config_backup_first: "{{ new_backup | default(true) | egi.secrets.boolean }}"

- name: Back up the secrets that the run destroys
  ansible.builtin.include_role:
    name: backup
    tasks_from: before-deletion
  vars:
    __backup_deleted: "{{ vault_config_outcome.endangered | map(attribute='id') | join(', ') }}"
    __backup_change: "{{ vault_config_outcome.endangered | map(attribute='change') | unique | join(' or ') }}"
  when: vault_config_outcome.endangered | default([]) | length > 0

- name: Apply the configuration, or only revoke if the backup has failed
  ansible.builtin.include_tasks: apply-once.yml  # a skipped import would overwrite vault_config_outcome
  vars:
    __vault_config_backup_first: false
    __vault_config_backup_failed: "{{ not __backup_attempt.name }}"
  when: vault_config_outcome.endangered | default([]) | length > 0
