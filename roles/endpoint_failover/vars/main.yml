# Derived from the inventory and the state of the hosts. Do not set these variables.

__endpoint_failover_command: [runuser, -u, endpoint-failover, --, /usr/local/bin/endpoint-failover]
# For `raw`: this runs repeatedly, and `command` would start another Python on the host each time. `raw` needs
# ansible_ssh_use_tty false, because with a terminal messages of sudo would be in front of the JSON.
__endpoint_failover_status_command: "{{ __endpoint_failover_command | join(' ') }} status --json --now"
__endpoint_failover_reached: "{{ reachability_contact | default({}) is reachable }}"

# Settings.
__endpoint_failover_movable: "{{ endpoint_failover_names | egi.secrets.movable_names(endpoint_failover_dyndns_url) }}"
__endpoint_failover_enabled: "{{ __endpoint_failover_movable | length > 0 }}"
__endpoint_failover_settings: "{{ lookup('ansible.builtin.template', 'settings.json.j2') | from_json }}"
__endpoint_failover_listeners: >-
  {{ [vault_server_listen_address | default('[::]')]
     | product(vault_api_port | egi.secrets.api_ports(vault_server_extra_ports | default([])))
     | map('join', ':') | list }}
__endpoint_failover_ca_files:
  - path: /etc/endpoint-failover/ca.crt
    content: "{{ lookup('egi.secrets.pem', vault_cluster_ca_file, variable='vault_cluster_ca_file') }}"
  - path: /etc/endpoint-failover/dyndns-ca.crt
    state: "{{ 'file' if endpoint_failover_dyndns_ca_file else 'absent' }}"
    content: >-
      {{ lookup('egi.secrets.pem', endpoint_failover_dyndns_ca_file, variable='endpoint_failover_dyndns_ca_file')
         if endpoint_failover_dyndns_ca_file else '' }}

__endpoint_failover_program:  # for the role host_program
  command: /usr/local/bin/endpoint-failover  # so its code is in /usr/local/lib/endpoint-failover
  package: endpoint_failover
  packages: [cron, procps, python3-dnspython]
  user: { name: endpoint-failover, comment: Failover checker }  # it drops root privileges itself, after reading --settings
  owned: [/var/lib/endpoint-failover, /var/lib/secrets-metrics/checker]
  units: [endpoint-failover-fence.path, endpoint-failover-fence.service]
  login: { role: checker, hosts: "{{ groups['vault'] }}", directory: /etc/endpoint-failover, without: it moves no names }
  paths:
    - /etc/tmpfiles.d/endpoint-failover.conf
    - /run/endpoint-failover
    - /var/lib/endpoint-failover
    - /var/lib/secrets-metrics/checker  # old metrics would raise the alert SecretsCheckerSilent
    - /etc/endpoint-failover  # deleted last, so that an interrupted removal is detected

# Whether the running checker still uses the old files.
__endpoint_failover_changed: "{{ __host_program_changed or __host_program_login_changed }}"
__endpoint_failover_cron_changed: "{{ '/etc/cron.d/endpoint-failover' in __host_program_written.changed_paths | default([]) }}"
__endpoint_failover_cron_advice: >-
  Read `journalctl -u cron` on that host. PAM must allow cron for the account endpoint-failover, and the account must not have expired.
  See docs/runbooks/replace-site.md#what-your-baseline-must-allow.

# Planned moves.
__endpoint_failover_members: "{{ groups['vault'] | map('extract', hostvars) }}"
__endpoint_failover_sites: "{{ __endpoint_failover_members | map(attribute='site_name') | list }}"
