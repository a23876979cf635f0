# Derived from the inventory. Do not set these variables.
__auto_unseal_profile: "{{ vault_product | egi.secrets.product_profile }}"
__auto_unseal_command: /usr/local/sbin/auto-unseal
__auto_unseal_config_dir: /etc/auto-unseal
__auto_unseal_state_dir: /var/lib/auto-unseal
__auto_unseal_runtime_dir: /run/auto-unseal
__auto_unseal_metrics_dir: /var/lib/secrets-metrics/auto-unseal
__auto_unseal_fence_dir: /etc/systemd/system/endpoint-failover-fence.service.d

__auto_unseal_program:  # for the role host_program
  command: "{{ __auto_unseal_command }}"
  package: auto_unseal
  packages: [clevis, gpg, gpg-agent, tang-common]  # the package tang would open port 80 to everybody
  launcher:
    arguments: --settings {{ __auto_unseal_config_dir }}/settings.json
    user: _tang
    as_user: serve*  # `serve` accepts network requests, so it runs unprivileged. The other commands need root
  units: [auto-unseal-tang.service, auto-unseal.service]
  paths:
    - "{{ __auto_unseal_fence_dir }}/auto-unseal.conf"
    - "{{ __auto_unseal_state_dir }}"  # the node's key must not stay: it opens older backups
    - "{{ __auto_unseal_runtime_dir }}"
    - "{{ __auto_unseal_metrics_dir }}"
    - "{{ __auto_unseal_config_dir }}"  # deleted last, so that an interrupted removal is detected

# Files that the services read when they start.
__auto_unseal_files:
  - /etc/systemd/system/auto-unseal*.service
  - /usr/local/lib/auto-unseal
  - "{{ __auto_unseal_command }}"
  - "{{ __auto_unseal_config_dir }}"

__auto_unseal_others: "{{ groups['vault'] | reject('eq', inventory_hostname) | sort }}"
__auto_unseal_address: "{{ vault_server_listen_address | default('[::]') | trim('[]') }}"
__auto_unseal_settings:
  node: "{{ vault_node_id }}"
  peers: >-
    {{ dict(__auto_unseal_others | map('extract', hostvars, 'vault_node_id')
            | zip(__auto_unseal_others | map('extract', hostvars, 'vault_peer_addresses'))) }}
  address: "{{ __auto_unseal_address }}"
  port: "{{ auto_unseal_port | egi.secrets.integer }}"
  patience: "{{ auto_unseal_patience | egi.secrets.integer }}"
  ignore_clocks: "{{ vault_cluster_ignore_clocks | default(false) | egi.secrets.boolean }}"
  paths:
    state: "{{ __auto_unseal_state_dir }}"
    runtime: "{{ __auto_unseal_runtime_dir }}"
    metrics: "{{ __auto_unseal_metrics_dir }}/auto-unseal.prom"
    socket: "{{ __auto_unseal_profile.paths.socket }}"
    bundle: "{{ __auto_unseal_profile.paths.config_dir }}/unseal-bundle.json"
    raft_log: "{{ vault_server_data_dir | default(__auto_unseal_profile.paths.data_dir) }}/raft/raft.db"
    recovery: "{{ __auto_unseal_profile.paths.config_dir }}/recovery.json"
    rollback: "{{ __auto_unseal_profile.paths.previous_dir }}"

# The public keys of the tangs that this run has reached: Raft node id → member → keys.
__auto_unseal_advertisements: >-
  {{ dict(ansible_play_hosts | map('extract', hostvars, 'vault_node_id')
          | zip(ansible_play_hosts | map('extract', hostvars, ['__auto_unseal_advertised', 'stdout'])
                | map('from_json') | map(attribute='members'))) }}

# After the steps of a rekey.
__auto_unseal_after_rekey: "{{ vault_cluster_init.bundle | egi.secrets.after_rekey }}"
