# Derived from the inventory. Do not set these variables.
__team_secrets_user: team-watch
__team_secrets_config_dir: /etc/team-watch
__team_secrets_state_dir: /var/lib/team-watch
__team_secrets_metrics_dir: /var/lib/secrets-metrics/teams

__team_secrets_settings:
  state: "{{ __team_secrets_state_dir }}"
  metrics_file: "{{ __team_secrets_metrics_dir }}/teams.prom"
  audit_file: "{{ vault_server_audit_files | first }}"
  teams: "{{ team_secrets_teams | map(attribute='name') }}"
  rights: "{{ __team_secrets_valid.rights }}"
  open_folders: "{{ __team_secrets_valid.open_folders }}"
  remind_days: "{{ team_secrets_remind_days | egi.secrets.integer }}"

__team_secrets_program:  # for the role host_program
  command: /usr/local/sbin/team-watch
  package: teams
  user:
    name: "{{ __team_secrets_user }}"
    comment: Reminders and alerts for the secrets of teams
    home: "{{ __team_secrets_state_dir }}"
  owned: ["{{ __team_secrets_state_dir }}", "{{ __team_secrets_metrics_dir }}"]
  launcher:
    arguments: --settings {{ __team_secrets_config_dir }} watch
    user: "{{ __team_secrets_user }}"
    group: "{{ vault_server_log_group | default('adm') }}"  # reads the audit files
  units: [team-watch.timer, team-watch.service]
  login: { role: team-watch, hosts: "{{ groups['vault'] }}", directory: "{{ __team_secrets_config_dir }}", without: it raises no alerts }
  paths:
    - "{{ __team_secrets_metrics_dir }}"
    - "{{ __team_secrets_state_dir }}"
    - "{{ __team_secrets_config_dir }}"  # deleted last, so that an interrupted removal is detected
