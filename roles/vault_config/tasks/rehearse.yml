# For the rehearsal of a migration, after the preflight. __vault_config_copy_bundle: the copy's unseal bundle, with its root token.
- name: Configure mounts, auth methods, policies, VOs and quotas on the copy
  egi.secrets.configure:
    declared: "{{ __vault_config_declared }}"
    bundle: "{{ __vault_config_copy_bundle }}"
    isolated: true
  run_once: true
  register: __vault_config_rehearsed

- name: Create the keys of teams on the copy, and check the approvals
  egi.secrets.teams:
    teams: "{{ team_secrets_teams }}"
    bundle: "{{ __vault_config_copy_bundle }}"
  run_once: true
  when: __vault_config_has_teams

- name: Report the configuration of the copy
  egi.secrets.show:
    msg: "{{ ['The inventory was applied to the copy.'] + __vault_config_rehearsed.notes + __vault_config_rehearsed.problems }}"
  run_once: true
