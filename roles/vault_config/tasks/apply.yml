# Applies the configuration, or plans it in check mode. Sets vault_config_outcome.
- name: Look for the mark that a restore leaves on the nodes
  ansible.builtin.stat:
    path: "{{ __vault_config_profile.paths.config_dir }}/after-restore"
    get_checksum: false
  vars: { ansible_ssh_retries: 0 }
  become: true
  register: __vault_config_restore_mark
  ignore_unreachable: true
  ignore_errors: true  # a broken host must not hold back a revocation. failed_when does not apply if sudo fails
  when: __vault_config_login_role | default('configurator') == 'configurator' and __backup_recipients | default({}) is reachable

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
