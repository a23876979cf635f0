---
# Derived from the inventory and from the state of the nodes. Do not set these in the inventory.
__rolling_restart_members: "{{ groups['vault'] | map('extract', hostvars) }}"
__rolling_restart_profile: "{{ vault_product | egi.secrets.product_profile }}"

# plugins/plugin_utils/cluster/steps.py describes the fields.
__rolling_restart_decided: >-
  {{ __rolling_restart_members | egi.secrets.restart_decisions(rolling_restart_holds.holds, holder=__rolling_restart_holder) }}

__rolling_restart_server_answers: "{{ (vault_server_state.server or {}).get('health') is mapping }}"

# The version that each node must run if it comes before the current node in the restart order.
__rolling_restart_done: >-
  {{ dict(rolling_restart_plan.order[:rolling_restart_turn] | map('extract', hostvars, 'vault_node_id') | product([vault_version])) }}
__rolling_restart_is_repair: "{{ hostvars[rolling_restart_node].vault_node_id in rolling_restart_takeover.repairs }}"
__rolling_restart_active_node_is_next: "{{ rolling_restart_plan.order[-2:-1] == [rolling_restart_node] }}"

# Maintenance holds. All operators use the same holder name, so that the next operator can continue an interrupted run.
__rolling_restart_holder: the rolling restart
