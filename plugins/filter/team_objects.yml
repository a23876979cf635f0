DOCUMENTATION:
  name: team_objects
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Build the server configuration for teams
  description:
    - Fails if the declaration is invalid, or if it needs approvals and the server does not support them.
  positional: service
  options:
    _input:
      description: The value of C(team_secrets_teams).
      type: raw
      required: true
    service:
      description: The settings of the service, with its C(product) and C(version).
      type: dict
      required: true

RETURN:
  _value:
    description: The mounts, logins, policies, groups and quotas, for the role vault_config.
    type: dict
