---
- name: Require a login
  ansible.builtin.assert:
    # The agent's token is refused until the next task has created the operators' login.
    that: lookup('ansible.builtin.env', 'OIDC_AGENT_ACCOUNT') | trim | length > 0 or lookup('egi.secrets.has_login')
    fail_msg: >-
      No login found. Set OIDC_AGENT_ACCOUNT to your account in oidc-agent, OIDC_ACCESS_TOKEN to an access token of an operator
      (vault_config_operators), or VAULT_TOKEN, and run this again. See docs/playbooks.md.
      The configuration was not changed. To deploy only the nodes, run egi.secrets.deploy.vault, which needs no login.
    quiet: true
  run_once: true

- name: Create the operators' login with the first root token
  egi.secrets.configure:
    bundle: "{{ __vault_config_bundle_copies | first }}"
    access_only: "{{ not ansible_check_mode }}"  # in check mode the next task cannot log in, so this one shows all changes
    declared: "{{ __vault_config_declared }}"
    policy_dir: "{{ vault_config_policy_dir }}"
    remove: "{{ vault_config_remove }}"
    concurrency: "{{ vault_config_concurrency }}"
  run_once: true
  register: __vault_config_first_login
  when: __vault_config_root_valid

- name: Apply the configuration
  ansible.builtin.import_tasks: apply.yml
  vars:
    __vault_config_prefer_access_token: "{{ __vault_config_root_valid }}"  # tests the operators' login before the root token is revoked
  when: not (ansible_check_mode and __vault_config_root_valid)  # in check mode, the operators' login does not exist yet

- name: Record differences from the inventory for the end of the run
  ansible.builtin.set_fact:
    __later_configuration: "{{ __later_configuration | default([]) + vault_config_outcome.problems | default([]) }}"
  run_once: true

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

- name: Show objects that were not changed
  egi.secrets.show:
    msg: "{{ __vault_config_messages }}"
  run_once: true
  when: vault_config_outcome is not skipped and __vault_config_messages | length > 0

- name: Create the keys of teams, and check their approvals
  ansible.builtin.include_role:
    name: team_secrets
    tasks_from: configure
  when: __vault_config_has_teams and vault_config_outcome is not skipped

- name: Allow new keys again after a restore
  ansible.builtin.import_tasks: end-restore.yml
