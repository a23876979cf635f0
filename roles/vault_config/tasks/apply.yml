# Applies the configuration, and prints the changes. Sets vault_config_outcome. Import finish.yml afterwards.
- name: Look for the mark that a restore leaves on the nodes
  ansible.builtin.stat:
    path: "{{ __vault_config_restore_mark_file }}"
    get_checksum: false
  vars: { ansible_ssh_retries: 0 }
  become: true
  register: __vault_config_restore_mark
  ignore_unreachable: true
  ignore_errors: true  # a broken host must not hold back a revocation. failed_when does not apply if sudo fails
  when: __backup_recipients | default({}) is reachable

- name: Apply the configuration, unless that would destroy secrets
  ansible.builtin.import_tasks: apply-once.yml
  vars:
    __vault_config_backup_first: "{{ new_backup | default(true) | egi.secrets.boolean }}"

- name: Take a backup, and apply a configuration that destroys secrets
  ansible.builtin.include_tasks: destroy-secrets.yml  # a skipped import would overwrite vault_config_outcome
  when: vault_config_outcome.endangered | default([]) | length > 0
