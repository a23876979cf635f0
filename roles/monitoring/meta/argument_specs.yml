---
argument_specs:
  main:
    short_description: Metrics of a node for Prometheus
    description:
      - Installs the Prometheus node exporter on port 9100. Beside the host's metrics it has those of the server, the failover checker,
        the backups and the audit log. A host that only stores backups gets the exporter alone. See docs/monitoring.md.
    options:
      monitoring_clients:
        type: list
        elements: str
        description: >-
          Addresses and networks of hosts with Prometheus. Only they can read the metrics. Default is the hosts of the group C(monitoring).
          If empty, nothing is installed.
      monitoring_interval:
        type: int
        default: 15
        description: Seconds between two updates of the metrics. The node's own check runs at every fourth. The alerts need 30 or less.

  heartbeat:
    short_description: Lets a node call a URL while it sees no problem
    description: The receiver raises an alarm when the calls stop. See docs/monitoring.md.
    options:
      monitoring_heartbeat_urls:
        type: dict
        default: {}
        no_log: true
        description: >-
          Name of a node in the inventory → its own URL at a service such as Healthchecks or Uptime Kuma. The URLs are
          credentials, so encrypt them with C(ansible-vault).
      monitoring_heartbeat_service_url:
        type: str
        default: ""
        no_log: true
        description: Called while the service has no critical problem. If empty, such a problem stops the first healthy node's URL.
      monitoring_heartbeat_warning_url:
        type: str
        default: ""
        no_log: true
        description: Called while there is no warning. If empty, a warning stops the last healthy node's URL.
      monitoring_heartbeat_proxy:
        type: str
        default: ""
        no_log: true
        description: HTTP proxy for the calls of this node, such as C(http://proxy.example.org:3128). It can have a user and a password.
      monitoring_heartbeat_interval: {type: int, default: 60, description: Seconds between two calls.}

  users-path:
    short_description: Lets a node check the logins, mounts and policies of users
    description: The status, the heartbeat and the metrics show the result. See docs/runbooks/logins-fail.md.
    options:
      monitoring_login_probe_interval:
        type: int
        default: 300
        description: Seconds between two probes of the logins, by all nodes together. Each probe sends a few requests to Check-in.

  preflight:
    short_description: Validates the host and the settings of the monitoring, and changes nothing
    options: {}

  ship-audit:
    short_description: Sends the audit log of a node to a central host
    description: Installs rsyslog, which sends the entries over mutual TLS. See docs/audit.md.
    options:
      monitoring_audit_host:
        type: str
        default: ""
        description: Name of a central host that receives the audit log. Its certificate must have this name. If empty, the log is not sent.
      monitoring_audit_port: {type: int, default: 2514, description: Port of O(monitoring_audit_host) for RELP over TLS.}
      monitoring_audit_ca: {type: path, description: CA of O(monitoring_audit_host). A file on the node. Default is the CA of the nodes.}
      monitoring_audit_certificate:
        type: path
        description: File on the node with its certificate for the log host. Default is the node's own.
      monitoring_audit_key: {type: path, description: Private key of O(monitoring_audit_certificate). A file on the node.}
