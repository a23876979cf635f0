# Derived from the inventory. Do not set these variables.
__monitoring_is_node: "{{ 'vault' in group_names }}"  # the other hosts only need the exporter
__monitoring_profile: >-
  {{ (vault_product if __monitoring_is_node else hostvars[groups['vault'] | first].vault_product) | egi.secrets.product_profile }}
__monitoring_log_dir: "{{ vault_server_log_dir | default(__monitoring_profile.paths.log_dir) }}"

__monitoring_library: /usr/local/lib/secrets-node-check
__monitoring_program:  # for the role host_program
  command: /usr/local/sbin/secrets-node-check
  package: node_check
  launcher:
    wrapper: repeat {{ 4 * monitoring_interval | egi.secrets.integer }}
    arguments: "{{ __monitoring_library }}/settings.json"
  units: [secrets-metrics.service, secrets-node-check.service]
  services: [prometheus-node-exporter.service, mtail.service]
  firewall: metrics_connections
  paths:
    - /usr/local/sbin/secrets-metrics
    - /etc/default/secrets-metrics
    - /etc/mtail/audit.mtail
    - /etc/systemd/system/mtail.service.d/secrets-sandbox.conf
    - /var/lib/secrets-metrics/server
    - /var/lib/secrets-metrics/node
    - /etc/metrics-connections.nft
  marker: /etc/metrics-connections.nft

__monitoring_heartbeat_program:
  command: /usr/local/sbin/secrets-heartbeat
  package: heartbeat
  packages: [ca-certificates]
  units: [secrets-heartbeat.timer, secrets-heartbeat.service]
  paths: [/var/lib/secrets-heartbeat, /etc/secrets-heartbeat]
  marker: /etc/secrets-heartbeat

__monitoring_users_path_program:
  command: /usr/local/sbin/secrets-users-path
  package: users_path
  packages: [ca-certificates, iproute2]
  units: [secrets-users-path.timer, secrets-users-path.service]
  paths: [/var/lib/secrets-users-path]

# Files that each service reads at its start. The role restarts a service only after a change of these.
__monitoring_service_files: "{{ __monitoring_exporter_files | combine(__monitoring_node_files if __monitoring_is_node else {}) }}"
__monitoring_exporter_files:
  prometheus-node-exporter.service: [/etc/default/prometheus-node-exporter]
__monitoring_node_files:
  mtail.service: [/etc/default/mtail, /etc/mtail/audit.mtail, /etc/systemd/system/mtail.service.d/secrets-sandbox.conf]
  secrets-metrics.service: [/usr/local/sbin/secrets-metrics, /etc/default/secrets-metrics, /etc/systemd/system/secrets-metrics.service]
  secrets-node-check.service:
    - /usr/local/sbin/secrets-node-check
    - /etc/systemd/system/secrets-node-check.service
    - "{{ __monitoring_library }}/launcher.conf"
    - "{{ __monitoring_library }}/repeat"

# For sending the audit log. The user is empty if rsyslog stays root.
__monitoring_rsyslog_user: "{{ __monitoring_rsyslog_drops.stdout_lines | default([]) | reject('eq', 'root') | last | default('') }}"
__monitoring_audit_drop_in: /etc/systemd/system/rsyslog.service.d/secrets-audit.conf
__monitoring_rsyslog_tls: ["{{ monitoring_audit_ca }}", "{{ monitoring_audit_certificate }}", "{{ monitoring_audit_key }}"]
__monitoring_rsyslog_groups: >-
  {{ [vault_server_log_group | default('adm')]
     + ([__monitoring_profile.user] if monitoring_audit_key.startswith(__monitoring_profile.paths.tls_dir ~ '/') else []) }}
# systemd gives the directory of the unit back to root before each command, so another user needs a subdirectory.
__monitoring_rsyslog_positions: /run/secrets-audit{{ '/positions' if __monitoring_rsyslog_user else '' }}
__monitoring_rsyslog_statistics: /var/lib/secrets-metrics/server/rsyslog.stats
