# Derived from the inventory. Do not set these variables.
__monitoring_is_node: "{{ 'vault' in group_names }}"  # the other hosts only need the exporter
__monitoring_profile: >-
  {{ (vault_product if __monitoring_is_node else hostvars[groups['vault'] | first].vault_product) | egi.secrets.product_profile }}
__monitoring_log_dir: "{{ vault_server_log_dir | default(__monitoring_profile.paths.log_dir) }}"

# The node's own check: plugins/module_utils/status/node_check.py, and what it imports.
__monitoring_library: /usr/local/lib/secrets-node-check
__monitoring_check_files:
  - errors.py
  - node/certificates.py
  - node/listeners.py
  - node/member_state.py
  - node/members.py
  - node/nft.py
  - node/pem.py
  - node/ports.py
  - node/renewal_record.py
  - node/state.py
  - status/node_check.py
  - status/node_problems.py
  - status/tls.py
  - status/todo.py

# Files that each service reads at its start. The role restarts a service only after a change of these.
__monitoring_service_files: "{{ __monitoring_exporter_files | combine(__monitoring_node_files if __monitoring_is_node else {}) }}"
__monitoring_exporter_files:
  prometheus-node-exporter.service: [/etc/default/prometheus-node-exporter]
__monitoring_node_files:
  mtail.service: [/etc/default/mtail, /etc/mtail/audit.mtail]
  secrets-metrics.service: [/usr/local/sbin/secrets-metrics, /etc/systemd/system/secrets-metrics.service]
  secrets-node-check.service: [/usr/local/sbin/secrets-node-check, /etc/systemd/system/secrets-node-check.service]
