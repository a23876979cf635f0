---
# Derived from the inventory and from the state of the nodes. Do not set these in the inventory.
__rolling_restart_playbook: "playbooks/operate/{{ 'update-hosts' if rolling_restart_update_hosts else 'upgrade-cluster' }}.yml"
__rolling_restart_members: "{{ groups['vault'] | map('extract', hostvars) }}"
__rolling_restart_sites: "{{ __rolling_restart_members | map(attribute='site_name') | list }}"

# Generic names, as the best report of a checker has them.
__rolling_restart_report: "{{ __rolling_restart_members | egi.secrets.failover_report if endpoint_failover_names | default([]) else none }}"

__rolling_restart_server_answers: "{{ (vault_server_state.server or {}).get('health') is mapping }}"

# Nodes with a pending restart, in the order of their restarts (plugins/module_utils/operate/rolling.py). restart-nodes.yml keeps
# them in rolling_restart_order.
__rolling_restart_plan: "{{ __rolling_restart_members | egi.secrets.rolling_plan(__rolling_restart_report) }}"
__rolling_restart_pending: "{{ __rolling_restart_plan.order }}"
__rolling_restart_remaining_sites: >-
  {{ rolling_restart_order[rolling_restart_order.index(rolling_restart_node) :] | map('extract', hostvars, 'site_name') | list }}
__rolling_restart_active_node_is_next: "{{ rolling_restart_order[-2:-1] == [rolling_restart_node] }}"
__rolling_restart_moves: >-
  {{ __rolling_restart_report | egi.secrets.rolling_moves(hostvars[rolling_restart_node].site_name, __rolling_restart_remaining_sites) }}

# Holds. All operators use the same holder, so that the next one can continue an interrupted run.
__rolling_restart_holder: the rolling restart
__rolling_restart_held: >-
  {{ rolling_restart_holds.holds | dict2items | selectattr('key', 'in', __rolling_restart_sites)
     | selectattr('value.by', 'eq', __rolling_restart_holder) | map(attribute='key') }}
__rolling_restart_others_holds: >-
  {{ rolling_restart_holds.holds | egi.secrets.holds_of_others(__rolling_restart_holder, __rolling_restart_sites) }}

__rolling_restart_sealed: "{{ rolling_restart_unseal.nodes | default([]) | selectattr('sealed', 'true') | map(attribute='name') }}"
__rolling_restart_rolled_back: >-
  {{ __rolling_restart_members | selectattr('vault_server_rolled_back', 'defined') | map(attribute='inventory_hostname') }}
__rolling_restart_sealed_note: >-
  {{ (rolling_restart_unseal.messages | join(' ') ~ ' Until it is unsealed, the cluster cannot lose another node.')
     if __rolling_restart_sealed | length > 0 else '' }}
