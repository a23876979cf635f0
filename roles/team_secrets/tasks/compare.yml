# Included by the role vault_config, for show_drift and the status.
- name: Find policies that bypass an approval
  egi.secrets.teams:
    teams: "{{ team_secrets_teams }}"
    former_members: false
  run_once: true
  check_mode: true
  register: team_secrets_compared
