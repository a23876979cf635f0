---
- name: Validate the configuration, if an identity provider is set
  when: vault_config_issuer | length > 0
  run_once: true
  block:
    - name: Validate the settings of the auth methods, and the teams
      egi.secrets.validate:
        what: >-
          {{ ['declarations.logins', 'declarations.web_client']
             + (['teams.declaration', 'teams.approvals'] if __vault_config_has_teams else []) + ['declarations.vo_logins'] }}
        note: >-
          Nothing was changed in the logins and policies. Anybody whom your change removes still has access. If that is
          urgent, run egi.secrets.operate.block_user: docs/runbooks/block-user.md.

    - name: Read the declared audit devices
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: declare-audit
        apply: { run_once: true }
      when: not __vault_config_profile.audit_in_configuration

    - name: Validate mounts, auth methods, policies, VOs and quotas
      egi.secrets.check_config:
        declared: "{{ __vault_config_declared }}"
        operator_client_ids: "{{ __vault_config_operator_clients }}"
        strict: "{{ __vault_config_strict | default(false) }}"  # for playbooks that do not go on to compare with the server
