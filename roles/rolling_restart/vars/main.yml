---
# Derived from the inventory and from the state of the nodes. Do not set these in the inventory.
__rolling_restart_members: "{{ groups['vault'] | map('extract', hostvars) }}"

# plugins/plugin_utils/cluster/view.py and steps.py describe the fields.
__rolling_restart_view: >-
  {{ groups['vault'] | egi.secrets.cluster_view(
       hostvars, ansible_play_hosts, unseal=rolling_restart_unseal | default(none), holds=rolling_restart_holds | default(none)) }}
__rolling_restart_decided: >-
  {{ __rolling_restart_view | egi.secrets.restart_decisions(__rolling_restart_members, holder=__rolling_restart_holder) }}

__rolling_restart_server_answers: "{{ (vault_server_state.server or {}).get('health') is mapping }}"

# The version that each node must run if it comes before the current node in the restart order.
__rolling_restart_done: >-
  {{ dict(rolling_restart_plan.order[:rolling_restart_turn] | map('extract', hostvars, 'vault_node_id') | product([vault_version])) }}
__rolling_restart_is_repair: "{{ hostvars[rolling_restart_node].vault_node_id in rolling_restart_takeover.repairs }}"
__rolling_restart_active_node_is_next: "{{ rolling_restart_plan.order[-2:-1] == [rolling_restart_node] }}"

# Maintenance holds. All operators use the same holder name, so that the next operator can continue an interrupted run.
__rolling_restart_holder: the rolling restart

__rolling_restart_rolled_back: >-
  {{ __rolling_restart_members | selectattr('vault_server_rolled_back', 'defined') | map(attribute='inventory_hostname') }}
__rolling_restart_sealed_note: >-
  {{ (rolling_restart_unseal.messages | join(' ') ~ ' Until it is unsealed, the cluster cannot lose another node.')
     if __rolling_restart_view.sealed | length > 0 else '' }}
