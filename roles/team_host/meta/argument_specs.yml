---
argument_specs:
  main:
    short_description: Manages the root password and the TLS keys of a team's host
    description:
      - Installs C(team-host) with its timer, and the commands C(team-secrets) and C(team-gpg), on a host that a team lists in
        C(team_secrets_teams). See docs/teams.md.
    options: &host_options
      team_host_root_password:
        type: bool
        default: true
        description: Whether the host rotates its root password. The first run replaces the current password.
      team_host_rotation_days: {type: int, default: 30, description: Age in days at which the root password is rotated.}
      team_host_read_minutes:
        type: int
        default: 60
        description: >-
          Minutes for which the root password stays valid after a user has first read it. The password is then rotated. The maximum is
          720.
      team_host_certificates:
        type: list
        elements: dict
        default: []
        description: TLS certificates and keys to install as C(certificate.pem) and C(key.pem) in C(/etc/team-host/tls/<name>/).
        options:
          name: {type: str, required: true, description: Name of the secret in C(teams/<team>/tls/<host>/).}
          service: {type: str, description: The systemd unit to reload after the files have changed.}
          group: {type: str, default: root, description: Unix group that may read the private key.}
      team_host_service: {type: str, description: "URL of the secrets service. By default, the host uses the first generic name."}
      team_host_ca_file:
        type: str
        description: >-
          PEM file on the controller with the CA certificate of the service. The default is the CA of the nodes. If empty, the host uses
          its system trust store.

  preflight:
    short_description: Validates the settings of the host without changing anything
    options: *host_options
