---
# Derived from the inventory and from the last plan. Do not set these in the inventory.
__membership_playbook: egi.secrets.operate.replace_site

# The hosts that take part in a change. plugins/plugin_utils/cluster/steps.py describes the fields.
__membership_hosts: >-
  {{ ansible_play_hosts | map('extract', hostvars)
     | egi.secrets.membership_hosts(peers=membership_plan.peers, changing=membership_plan.next.name) }}
__membership_staying: "{{ __membership_hosts.staying }}"
__membership_participants: "{{ __membership_hosts.participants }}"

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
