# The full descriptions of these variables are in docs/variables.md.

# --- Metrics and probes

# Addresses and networks of the Prometheus servers that may read the metrics. If empty, no metrics are published, and the exporter is
# not installed.
monitoring_clients: >-
  {{ groups['monitoring'] | default([]) | map('extract', hostvars, 'ansible_host') | map('egi.secrets.addresses_of') | flatten }}
# Seconds between two updates of the metrics.
monitoring_interval: 15
# Seconds between two probes of the auth methods, counted across all nodes.
monitoring_login_probe_interval: 300

# --- Heartbeats

# Maps the inventory name of each node to its own heartbeat URL at a service such as Healthchecks or Uptime Kuma. Encrypt the URLs with
# ansible-vault, because they are credentials.
monitoring_heartbeat_urls: {}
# Heartbeat URL that is called while the service has no critical problem. If empty, the first healthy node reports such a problem by no
# longer calling its own URL.
monitoring_heartbeat_service_url: ""
# Heartbeat URL that is called while there is no warning. If empty, the last healthy node reports a warning by no longer calling its own
# URL.
monitoring_heartbeat_warning_url: ""
# HTTP proxy for the heartbeats of this node, such as http://proxy.example.org:3128.
monitoring_heartbeat_proxy: ""
# Seconds between two heartbeats.
monitoring_heartbeat_interval: 60
# Warnings that stop no heartbeat until a date. Each has the keys check, until and reason, and optionally host.
monitoring_muted_warnings: []

# --- Forwarding of the audit log. rsyslog reads the TLS files as root, or on Ubuntu as the user syslog

# DNS name of a central log host that receives the audit log. If empty, the audit log is not forwarded.
monitoring_audit_host: ""
# Port of monitoring_audit_host for RELP over TLS.
monitoring_audit_port: 2514
# File on the node with the CA certificate of monitoring_audit_host.
monitoring_audit_ca: "{{ __monitoring_profile.paths.tls_dir }}/ca.crt"
# File on the node with the client certificate that it presents to the log host.
monitoring_audit_certificate: "{{ __monitoring_profile.paths.tls_dir }}/server.crt"
# File on the node with the private key of monitoring_audit_certificate.
monitoring_audit_key: "{{ __monitoring_profile.paths.tls_dir }}/server.key"
