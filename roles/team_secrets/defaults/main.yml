# The full descriptions of these variables are in docs/variables.md.
# See also docs/teams.md.

# The teams, which you must define for all hosts (in group_vars/all). If empty, nothing is installed for teams.
team_secrets_teams: []
# Number of days before its rotation date at which the status and an alert report a manually rotated secret.
team_secrets_remind_days: 14
