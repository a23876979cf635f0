# Files that each service reads at its start. The role restarts a service only after a change of these.
__monitoring_server_service_files:
  prometheus-blackbox-exporter.service: [/etc/default/prometheus-blackbox-exporter, /etc/prometheus/blackbox.yml, /etc/prometheus/ca.crt]
  prometheus-alertmanager.service: [/etc/default/prometheus-alertmanager, /etc/prometheus/alertmanager.yml]
  prometheus.service: [/etc/default/prometheus, /etc/prometheus/prometheus.yml, /etc/prometheus/secrets-*.yml]

__monitoring_server_ca: >-
  {{ lookup('egi.secrets.pem', hostvars[groups['vault'][0]].vault_cluster_ca_file, variable='vault_cluster_ca_file') }}

__monitoring_server_blackbox_file:
  path: /etc/prometheus/blackbox.yml
  content: "{{ lookup('ansible.builtin.template', 'blackbox.yml.j2') }}"
  validate: [[prometheus-blackbox-exporter, --config.check, "--config.file=%s"]]
__monitoring_server_version_advice: >-
  The servers are not affected. If you have changed vault_version, run egi.secrets.deploy.monitoring when this host works again.
  Until then, the alert SecretsReleaseBehind can fire.
