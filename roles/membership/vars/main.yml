---
# Derived from the inventory and from the last plan. Do not set these in the inventory.
__membership_playbook: egi.secrets.operate.replace_site

# Members that stay: they can be reached and have their data. A reinstalled host does not count.
__membership_staying: >-
  {{ ansible_play_hosts | map('extract', hostvars) | selectattr('vault_server_state.has_raft_data')
     | selectattr('vault_node_id', 'in', membership_plan.peers) | map(attribute='inventory_hostname') }}

# Hosts that take part in adding a host: all members that can be reached, and the new one.
__membership_participants: >-
  {{ ansible_play_hosts | map('extract', hostvars)
     | selectattr('vault_node_id', 'in', membership_plan.peers + [membership_plan.next.name]) | map(attribute='inventory_hostname') }}

# Hosts that have left the group vault and are still members. One of them can be the active node.
__membership_leaving_voters: >-
  {{ membership_leaving | map('extract', hostvars) | selectattr('vault_node_id', 'in', membership_plan.peers)
     | map(attribute='inventory_hostname') }}
__membership_leaving_addresses: "{{ __membership_leaving_voters | map('extract', hostvars, 'vault_peer_addresses') | flatten }}"

# Whether reach-former-member.yml has reached that host.
__membership_reached: "{{ __membership_ping is not unreachable and not __vault_server_others.another_node }}"

# A delegated task has the variables of the host that delegates it.
__membership_former_data_dir: >-
  {{ hostvars[membership_former].vault_server_data_dir | default((vault_product | egi.secrets.product_profile).paths.data_dir) }}
