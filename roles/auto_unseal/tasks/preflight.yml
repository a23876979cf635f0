# Changes nothing. The preflight of the role vault_cluster checks that the risk is accepted.
- name: Validate the settings of auto-unseal
  egi.secrets.validate:
    what: [auto_unseal.settings]
    note: Nothing was changed.
  any_errors_fatal: true
