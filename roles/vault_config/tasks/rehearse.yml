# For the rehearsal of a migration, after the preflight. __vault_config_copy_bundle: the copy's unseal bundle, with its root token.
- name: Configure mounts, auth methods, policies, VOs and quotas on the copy
  egi.secrets.configure:
    bundle: "{{ __vault_config_copy_bundle }}"
    isolated: true
    declared: "{{ __vault_config_declared }}"
    policy_dir: "{{ vault_config_policy_dir }}"
    remove: "{{ vault_config_remove }}"
    concurrency: "{{ vault_config_concurrency }}"
  run_once: true
  register: __vault_config_rehearsed

- name: Create the keys of teams, and check their approvals
  ansible.builtin.include_role:
    name: team_secrets
    tasks_from: configure
  when: __vault_config_has_teams

- name: Report the configuration of the copy
  egi.secrets.show:
    msg: "{{ ['The inventory was applied to the copy.'] + __vault_config_rehearsed.notes + __vault_config_rehearsed.problems }}"
  run_once: true
