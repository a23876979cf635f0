---
argument_specs:
  main:
    short_description: Installs Prometheus, Alertmanager and a status page on one host
    description:
      - Use this role if you have no monitoring system. If you already run Prometheus, load the alert rules in C(files/alerts) there
        instead. See docs/monitoring.md.
    options: &options
      monitoring_server_address:
        type: str
        default: 127.0.0.1
        description: >-
          IP address on which Prometheus (port 9090) and Alertmanager (port 9093) listen, without authentication. Reach them through an
          SSH tunnel or an authenticating proxy.
      monitoring_server_mail_to:
        type: raw
        default: ""
        description: Email addresses that are notified of alerts, as a list or separated by commas. If empty, no email is sent.
      monitoring_server_mail_from:
        type: str
        default: "secrets-monitoring@{{ ansible_host }}"
        description: Sender address of the email notifications.
      monitoring_server_smtp:
        type: str
        default: localhost:25
        description: SMTP server in the form C(host:port). It must accept mail from this host without authentication.
      monitoring_server_webhook:
        type: str
        default: ""
        no_log: true
        description: >-
          Webhook URL to which Alertmanager posts the alerts as JSON, for example at a chat or incident system. If empty, no webhook is
          called. If the URL contains a token, encrypt it with C(ansible-vault).
      monitoring_server_heartbeat_url:
        type: str
        default: ""
        no_log: true
        description: >-
          Heartbeat URL at a service such as Healthchecks or Uptime Kuma, which notifies you if the monitoring itself fails.
          Alertmanager posts to the URL every minute while Prometheus and Alertmanager work and notifications can be sent. Encrypt it
          with C(ansible-vault).
      monitoring_server_heartbeat_proxy:
        type: str
        default: ""
        no_log: true
        description: HTTP proxy for O(monitoring_server_heartbeat_url), such as C(http://proxy.example.org:3128).
      monitoring_server_retention:
        type: str
        default: 90d
        description: Retention time of the data in Prometheus.
      monitoring_server_interval:
        type: int
        default: 15
        description: Scrape interval of Prometheus in seconds. The alert rules require 30 or less.
      monitoring_server_rules_file:
        type: path
        description: >-
          File on the controller with the alert rules. The default is C(files/alerts/secrets.yml). To change the delay of an alert,
          use an edited copy of that file.
  preflight:
    short_description: Validates the settings without changing anything
    options: *options
