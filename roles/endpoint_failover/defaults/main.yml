# The full descriptions of these variables are in docs/variables.md.
# If you use a DynDNS service, you must also set the host secrets and the DNS servers in the inventory.

# The generic names and their aliases.
endpoint_failover_names: "{{ endpoint_names | default([]) }}"
# URL for DynDNS2 updates, in the form https://…/nic/update. If empty, no failover checkers are installed.
endpoint_failover_dyndns_url: ""

# Maps each generic name to its host secret at the DynDNS server.
endpoint_failover_secrets: "{{ endpoint_secrets | default({}) }}"
# Authoritative DNS servers for the zones of the generic names.
endpoint_failover_dns_servers: []
# IP address of the DynDNS server. If empty, the checkers resolve the host name in the URL.
endpoint_failover_dyndns_address: ""
# PEM file on the controller with the CA certificate of the DynDNS server. If empty, the nodes use their system trust store.
endpoint_failover_dyndns_ca_file: ""
# Name of the primary server in endpoint_failover_dns_servers. If empty, the primary is taken to be hidden.
endpoint_failover_dns_primary: ""

# Overrides for the checker's intervals, timeouts and thresholds, such as {interval: 2, fall: 3}.
endpoint_failover_check: {}
# Whether a checker may stop (fence) the server at its own site if that node is active but cannot write.
endpoint_failover_fence: true
# Email address that cron notifies of failovers and alarms. If empty, no email is sent.
endpoint_failover_mail_to: ""
# Whether the playbook waits until the checker has completed its first check.
endpoint_failover_verify: true

# --- Options of the playbooks move_endpoint, drain_site, cancel_booking and restore_site

# Generic names to move. If empty, all names that have the target site among their candidates are moved.
endpoint_failover_only: []
# Duration of the hold, such as 30m, 2h or 1d. If empty, the site is held until you release it.
endpoint_failover_duration: ""
# Reason for the hold, which is shown to other operators.
endpoint_failover_why: ""
# Name of the operator who holds the site. If empty, the display name of the operator's token is used.
endpoint_failover_by: ""
# Whether to book or to cancel the downtime.
endpoint_failover_booking: booked
# Start of the downtime, including the time zone, such as 2027-03-01T08:00Z.
endpoint_failover_start: ""
# End of the downtime, as an alternative to a duration.
endpoint_failover_end: ""
# Time zone for a start or end that does not include one, such as Europe/Rome.
endpoint_failover_time_zone: ""
