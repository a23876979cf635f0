# Derived from the inventory. Do not set these variables.
__monitoring_profile: "{{ vault_product | egi.secrets.product_profile }}"
__monitoring_log_dir: "{{ vault_server_log_dir | default(__monitoring_profile.paths.log_dir) }}"

# Files that each service reads at its start. The role restarts a service only after a change of these.
__monitoring_service_files:
  mtail.service: [/etc/default/mtail, /etc/mtail/audit.mtail]
  secrets-metrics.service: [/usr/local/sbin/secrets-metrics, /etc/systemd/system/secrets-metrics.service]
  prometheus-node-exporter.service: [/etc/default/prometheus-node-exporter]
