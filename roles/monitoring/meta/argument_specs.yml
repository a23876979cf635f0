---
argument_specs:
  main:
    short_description: Publishes the metrics of a node for Prometheus
    description:
      - Installs the Prometheus node exporter on port 9100. It publishes the metrics of the host, the server, the failover checker, the
        backups and the audit log. A host that only stores backups gets only the exporter. See docs/monitoring.md.
    options:
      monitoring_clients:
        type: list
        elements: str
        description: >-
          Addresses and networks of the Prometheus servers that may read the metrics. The default is the hosts of the group
          C(monitoring). If empty, no metrics are published, and the exporter is not installed.
      monitoring_interval:
        type: int
        default: 15
        description: >-
          Seconds between two updates of the metrics. The node's health checks run at every fourth update. The alert rules require 30 or
          less.

  heartbeat:
    short_description: Makes a node call a heartbeat URL for as long as it finds no problem
    description: The receiving service raises an alarm when the calls stop. See docs/monitoring.md.
    options:
      monitoring_heartbeat_urls:
        type: dict
        default: {}
        no_log: true
        description: >-
          Maps the inventory name of each node to its own heartbeat URL at a service such as Healthchecks or Uptime Kuma. Encrypt the
          URLs with C(ansible-vault), because they are credentials.
      monitoring_heartbeat_service_url:
        type: str
        default: ""
        no_log: true
        description: >-
          Heartbeat URL that is called while the service has no critical problem. If empty, the first healthy node reports such a
          problem by no longer calling its own URL.
      monitoring_heartbeat_warning_url:
        type: str
        default: ""
        no_log: true
        description: >-
          Heartbeat URL that is called while there is no warning. If empty, the last healthy node reports a warning by no longer calling
          its own URL.
      monitoring_muted_warnings:
        type: list
        elements: dict
        default: []
        description: >-
          Warnings that stop no heartbeat until a date. Each has the keys C(check) (the name of a health check), C(until) (a date or a
          time in UTC, at most 90 days ahead) and C(reason), and optionally C(host). Set the same list for all hosts.
      monitoring_heartbeat_proxy:
        type: str
        default: ""
        no_log: true
        description: >-
          HTTP proxy for the heartbeats of this node, such as C(http://proxy.example.org:3128). The URL can include a user name and a
          password.
      monitoring_heartbeat_interval: {type: int, default: 60, description: Seconds between two heartbeats.}

  users-path:
    short_description: Makes a node check the auth methods, mounts and policies that users depend on
    description: The status, the heartbeat and the metrics show the result. See docs/runbooks/logins-fail.md.
    options:
      monitoring_login_probe_interval:
        type: int
        default: 300
        description: >-
          Seconds between two probes of the auth methods, counted across all nodes. Each probe sends a few requests to Check-in.

  preflight:
    short_description: Validates the host and the monitoring settings without changing anything
    options: {}

  ship-audit:
    short_description: Forwards the audit log of a node to a central log host
    description: Installs rsyslog, which sends the entries over mutual TLS. See docs/audit.md.
    options:
      monitoring_audit_host:
        type: str
        default: ""
        description: >-
          DNS name of a central log host that receives the audit log. Its certificate must be valid for this name. If empty, the audit
          log is not forwarded.
      monitoring_audit_port: {type: int, default: 2514, description: Port of O(monitoring_audit_host) for RELP over TLS.}
      monitoring_audit_ca:
        type: path
        description: File on the node with the CA certificate of O(monitoring_audit_host). The default is the CA of the nodes.
      monitoring_audit_certificate:
        type: path
        description: >-
          File on the node with the client certificate that it presents to the log host. The default is the node's server certificate.
      monitoring_audit_key: {type: path, description: File on the node with the private key of O(monitoring_audit_certificate).}
