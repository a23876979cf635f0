# Moves the generic names and the active node away from a site. A held site gets no name until it is released.
# The rolling restart sets __endpoint_failover_stopping: this site, followed by the sites that it stops later.
- name: Make the checkers test all sites immediately
  ansible.builtin.import_tasks: read-status.yml

# Otherwise a checker may move a name to a site that is stopped later, and the name moves twice.
- name: Find sites that can take over the generic names and need no further restart
  egi.secrets.plan_moves:
    away_from: "{{ __endpoint_failover_stopping }}"
  run_once: true
  register: __endpoint_failover_plan
  when: __endpoint_failover_stopping is defined and __endpoint_failover_enabled

- name: Move the generic names in advance
  ansible.builtin.include_tasks: move-ahead.yml
  run_once: true
  when: __endpoint_failover_plan.moves | default({}) | length > 0

# The reasons for a refusal are in plugins/plugin_utils/failover/drain.py.
- name: Put the site into maintenance, if the other sites can take over
  egi.secrets.site_hold:
    site: "{{ endpoint_failover_site }}"
    duration: "{{ endpoint_failover_duration }}"
    why: "{{ endpoint_failover_why }}"
    by: "{{ endpoint_failover_by }}"
    verify: true
    patience: 30  # seconds, enough for the cluster to recover from an election
  run_once: true
  register: endpoint_failover_hold

- name: Notify the checkers of the maintenance
  ansible.builtin.import_tasks: nudge.yml

- name: Wait until the generic names point to other sites, and their TTL has passed
  egi.secrets.wait_for_site:
    site: "{{ endpoint_failover_site }}"
  run_once: true
  when: __endpoint_failover_enabled

- name: Step down if the site's node is active
  egi.secrets.step_down:
    node: "{{ (__endpoint_failover_members | selectattr('site_name', 'eq', endpoint_failover_site) | first).vault_node_id }}"
  run_once: true
  register: endpoint_failover_step_down
