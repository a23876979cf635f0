---
- name: Validate the configuration, if an identity provider is set
  when: vault_config_issuer | length > 0
  block:
    - name: Validate the settings of the auth methods
      egi.secrets.validate:
        what: [declarations.logins]
        note: >-
          Nothing was changed in the logins and policies. Anybody whom your change removes still has access. If that is
          urgent, run egi.secrets.operate.block_user: docs/runbooks/block-user.md.
      run_once: true

    - name: Require the secret of the client at Check-in
      ansible.builtin.assert:
        that: not __vault_config_web or __vault_config_has_web_secret
        fail_msg: >-
          vault_config_web_client_secret is empty, but vault_config_web_client_id is '{{ vault_config_web_client_id }}'. Set both, or
          neither (docs/runbooks/stand-up.md).
        quiet: true
      run_once: true

    - name: Read the declared audit devices
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: declare-audit
      when: not __vault_config_profile.audit_in_configuration

    - name: Validate the teams
      ansible.builtin.include_role:
        name: team_secrets
        tasks_from: preflight
      when: __vault_config_has_teams

    - name: Validate mounts, auth methods, policies, VOs and quotas
      egi.secrets.configure:
        validate_only: true
        strict: "{{ __vault_config_strict | default(false) }}"  # for playbooks that do not go on to compare with the server
        operator_client_ids: "{{ __vault_config_operator_clients }}"
        declared: "{{ __vault_config_declared }}"
        policy_dir: "{{ vault_config_policy_dir }}"
        remove: "{{ vault_config_remove }}"
        concurrency: "{{ vault_config_concurrency }}"
      run_once: true

    - name: Report which login method is unavailable to VO members
      ansible.builtin.debug:
        msg: "{{ __vault_config_vo_limits }}"
      run_once: true
      when: vault_config_vos | length > 0 and __vault_config_vo_limits | length > 0
