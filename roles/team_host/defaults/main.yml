# The full descriptions of these variables are in docs/variables.md.
# See also docs/teams.md.

# Whether the host rotates its root password.
team_host_root_password: true
# Age in days at which the root password is rotated.
team_host_rotation_days: 30
# Minutes for which the root password stays valid after a user has first read it.
team_host_read_minutes: 60
# TLS certificates and keys to install as certificate.pem and key.pem in /etc/team-host/tls/<name>/.
team_host_certificates: []
# URL of the secrets service.
team_host_service: "https://{{ endpoint_names[0].name }}:{{ endpoint_names[0].port | default(vault_api_port) }}"
# PEM file on the controller with the CA certificate of the service. If empty, the host uses its system trust store.
team_host_ca_file: "{{ vault_cluster_ca_file }}"
