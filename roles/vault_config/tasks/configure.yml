# For a cluster that has an active node.
- name: Create the operators' login with the first root token
  egi.secrets.configure:
    declared: "{{ __vault_config_declared }}"
    bundle: "{{ __vault_config_bundle_copies | first }}"
    access_only: "{{ not ansible_check_mode }}"  # in check mode the next task cannot log in, so this one shows all changes
  run_once: true
  register: __vault_config_first_login
  when: __vault_config_root_valid

- name: Apply the configuration
  ansible.builtin.import_tasks: apply.yml
  vars:
    __vault_config_prefer_access_token: "{{ __vault_config_root_valid }}"  # tests the operators' login before the root token is revoked
  when: not (ansible_check_mode and __vault_config_root_valid)  # in check mode, the operators' login does not exist yet

- name: Show why changes wait, because a later step can fail without them
  egi.secrets.end_run:
    preview: true
  run_once: true
  when: vault_config_outcome.waits | default(false)

- name: Revoke the first root token
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: revoke-root
  when:
    - __vault_config_root_valid
    - vault_config_outcome is not skipped
    - vault_config_outcome.acted_as == 'role configurator'

- name: Create the keys of teams, and allow new keys again after a restore
  ansible.builtin.import_tasks: finish.yml
