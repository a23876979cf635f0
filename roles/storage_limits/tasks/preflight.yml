- name: Validate the storage quotas and the limits
  egi.secrets.validate:
    what: [declarations.limits]
    note: See docs/budgets.md. Nothing was changed.
  any_errors_fatal: true
