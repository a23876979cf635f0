# Derived from the inventory and the state of the hosts. Do not set these variables.

# For `raw`: this runs repeatedly, and `command` would start another Python on the host each time. `raw` needs
# ansible_ssh_use_tty false, because with a terminal messages of sudo would be in front of the JSON.
__endpoint_failover_status_command: runuser -u endpoint-failover -- /usr/local/bin/endpoint-failover status --json --now
__endpoint_failover_reached: "{{ not endpoint_failover_contact.unreachable | default(false) }}"  # by find-hosts.yml, if it has run

# Settings.
__endpoint_failover_movable: "{{ endpoint_failover_names | egi.secrets.movable_names(endpoint_failover_dyndns_url) }}"
__endpoint_failover_enabled: "{{ __endpoint_failover_movable | length > 0 }}"
__endpoint_failover_settings: "{{ lookup('ansible.builtin.template', 'settings.json.j2') | from_json }}"
__endpoint_failover_ca_files:
  - path: /etc/endpoint-failover/ca.crt
    content: "{{ lookup('egi.secrets.pem', vault_cluster_ca_file, variable='vault_cluster_ca_file') }}"
  - path: /etc/endpoint-failover/dyndns-ca.crt
    state: "{{ 'file' if endpoint_failover_dyndns_ca_file else 'absent' }}"
    content: >-
      {{ lookup('egi.secrets.pem', endpoint_failover_dyndns_ca_file, variable='endpoint_failover_dyndns_ca_file')
         if endpoint_failover_dyndns_ca_file else '' }}

# For the old variable endpoint_failover_textfile: docs/upgrading.md.
__endpoint_failover_old_metrics_link: >-
  {{ [{'path': endpoint_failover_textfile, 'state': 'link', 'target': __endpoint_failover_settings.textfile}]
     if endpoint_failover_textfile | default('', true) not in ['', __endpoint_failover_settings.textfile] else [] }}

# Credentials of the checkers.
__endpoint_failover_accessors: >-
  {{ dict(ansible_play_hosts
          | zip(ansible_play_hosts | map('extract', hostvars, ['__endpoint_failover_stored_accessor', 'stdout']))) }}
__endpoint_failover_new_identity: "{{ __endpoint_failover_issued.issued[inventory_hostname] | default({}) }}"

# Whether the running checker still uses the old files.
__endpoint_failover_changed: "{{ __endpoint_failover_files_written is changed or __endpoint_failover_credentials_stored is changed }}"

# Planned moves.
__endpoint_failover_members: "{{ groups['vault'] | map('extract', hostvars) }}"
__endpoint_failover_sites: "{{ __endpoint_failover_members | map(attribute='site_name') | list }}"
