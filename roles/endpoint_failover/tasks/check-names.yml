# Needs no host, no DNS and no secret.
- name: Validate the generic names
  egi.secrets.validate:
    what: [generic_names.entries]
    note: Nothing was changed.
  run_once: true
