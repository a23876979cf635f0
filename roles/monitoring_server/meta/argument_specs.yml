---
argument_specs:
  main:
    short_description: Prometheus, Alertmanager and a status page on one host
    description:
      - For sites without a monitoring system. Others can use the alert rules in C(files/alerts) with their own Prometheus. See
        docs/monitoring.md.
    options: &options
      monitoring_server_address:
        type: str
        default: 127.0.0.1
        description: >-
          IP address on which Prometheus (9090) and Alertmanager (9093) listen. They have no login, so use an SSH tunnel, or a proxy with a
          login.
      monitoring_server_mail_to:
        type: str
        default: ""
        description: Recipient of the alerts. Empty for no mail.
      monitoring_server_mail_from:
        type: str
        default: "secrets-monitoring@{{ ansible_host }}"
        description: Sender of the mail.
      monitoring_server_smtp:
        type: str
        default: localhost:25
        description: Mail server, with its port. It must accept mail from this host without a login.
      monitoring_server_webhook:
        type: str
        default: ""
        no_log: true
        description: >-
          URL to which Alertmanager posts the alerts as JSON. Empty for none. If it contains a token, encrypt it with C(ansible-vault).
      monitoring_server_heartbeat_url:
        type: str
        default: ""
        no_log: true
        description: >-
          URL at a service such as Healthchecks or Uptime Kuma. Alertmanager posts to it each minute while it and Prometheus work, and
          alerts can be sent. Encrypt it with C(ansible-vault).
      monitoring_server_heartbeat_proxy:
        type: str
        default: ""
        no_log: true
        description: HTTP proxy for O(monitoring_server_heartbeat_url), such as C(http://proxy.example.org:3128).
      monitoring_server_retention:
        type: str
        default: 90d
        description: How long Prometheus keeps its data.
      monitoring_server_interval:
        type: int
        default: 15
        description: Seconds between two readings of the metrics. The alert rules need 30 or less.
      monitoring_server_rules_file:
        type: path
        description: Alert rules on the controller. Default is C(files/alerts/secrets.yml). For other limits, use a copy of that file.
  preflight:
    short_description: Validates the settings, and changes nothing
    options: *options
