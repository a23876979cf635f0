# Hosts with Prometheus. If there is none, no metrics are published.
monitoring_clients: >-
  {{ groups['monitoring'] | default([]) | map('extract', hostvars, 'ansible_host') | map('egi.secrets.addresses_of') | flatten }}
monitoring_interval: 15  # seconds between two updates of the metrics
monitoring_login_probe_interval: 300  # seconds between two probes of the logins, by all nodes together

# Node → the URL that it calls while it sees no problem, such as a check of Healthchecks or a push monitor of Uptime Kuma.
monitoring_heartbeat_urls: {}
# Optional. Without them, such a problem stops the URL of one healthy node.
monitoring_heartbeat_service_url: ""  # called while the service has no critical problem
monitoring_heartbeat_warning_url: ""  # called while there is no warning
monitoring_heartbeat_proxy: ""  # such as http://proxy.example.org:3128
monitoring_heartbeat_interval: 60  # seconds between two calls

# A central host for the audit log, which receives it with RELP over TLS. If empty, the log stays on the nodes.
monitoring_audit_host: ""  # its name, which its certificate must have
monitoring_audit_port: 2514
# Files on the node. rsyslog reads them as root, or on Ubuntu as the user syslog.
monitoring_audit_ca: "{{ __monitoring_profile.paths.tls_dir }}/ca.crt"  # of the central host's certificate
monitoring_audit_certificate: "{{ __monitoring_profile.paths.tls_dir }}/server.crt"
monitoring_audit_key: "{{ __monitoring_profile.paths.tls_dir }}/server.key"
