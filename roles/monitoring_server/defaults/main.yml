# The full descriptions of these variables are in docs/variables.md.

# IP address on which Prometheus (port 9090) and Alertmanager (port 9093) listen, without authentication.
monitoring_server_address: 127.0.0.1
# Email address that is notified of alerts. If empty, no email is sent.
monitoring_server_mail_to: ""
# Sender address of the email notifications.
monitoring_server_mail_from: "secrets-monitoring@{{ ansible_host }}"
# SMTP server in the form host:port.
monitoring_server_smtp: localhost:25
# Webhook URL to which Alertmanager posts the alerts as JSON, for example at a chat or incident system. If empty, no webhook is called.
monitoring_server_webhook: ""
# Heartbeat URL at a service such as Healthchecks or Uptime Kuma, which notifies you if the monitoring itself fails. Encrypt it with
# ansible-vault.
monitoring_server_heartbeat_url: ""
# HTTP proxy for monitoring_server_heartbeat_url, such as http://proxy.example.org:3128.
monitoring_server_heartbeat_proxy: ""
# Retention time of the data in Prometheus.
monitoring_server_retention: 90d
# Scrape interval of Prometheus in seconds.
monitoring_server_interval: 15
# File on the controller with the alert rules.
monitoring_server_rules_file: "{{ role_path | dirname | dirname }}/files/alerts/secrets.yml"
