# Managed by Ansible. Fires all the time. Alertmanager sends it to monitoring_server_heartbeat_url, or else to nobody.
groups:
  - name: secrets-heartbeat
    rules:
      - alert: SecretsHeartbeat
        expr: vector(1) unless on () ALERTS{alertname="SecretsAlertsNotSent", alertstate="firing"}
        labels: { severity: none, check_severity: none }
