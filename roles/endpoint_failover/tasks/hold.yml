# Drains a site. The caller must have just run read-status.yml, which makes the checkers test all sites.
# The reasons for a refusal are in plugins/plugin_utils/failover/drain.py.
- name: Check that the other sites can take over
  egi.secrets.check_drain:
    site: "{{ endpoint_failover_site }}"
    patience: 30  # seconds, enough for the cluster to recover from an election
  run_once: true

- name: Put the site into maintenance
  egi.secrets.site_hold:
    site: "{{ endpoint_failover_site }}"
    duration: "{{ endpoint_failover_duration }}"
    why: "{{ endpoint_failover_why }}"
    by: "{{ endpoint_failover_by }}"
  run_once: true
  register: endpoint_failover_hold

- name: Notify the checkers of the maintenance
  ansible.builtin.import_tasks: nudge.yml

- name: Wait until the generic names point to other sites, and their TTL has passed
  egi.secrets.wait_for_site:
    site: "{{ endpoint_failover_site }}"
    state: drained
  run_once: true

- name: Step down if the site's node is active
  egi.secrets.step_down:
    node: "{{ (__endpoint_failover_members | selectattr('site_name', 'eq', endpoint_failover_site) | first).vault_node_id }}"
  run_once: true
  register: endpoint_failover_step_down
