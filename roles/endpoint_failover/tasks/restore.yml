# Ends the hold of a site, so that it can get generic names again.
- name: Make the checkers test the site immediately
  ansible.builtin.import_tasks: nudge.yml

- name: Read the maintenance holds
  egi.secrets.site_hold:
    state: read
  run_once: true
  register: __endpoint_failover_held

# A held site that was removed from the inventory cannot be checked.
- name: Wait until the site is available and its node has caught up
  egi.secrets.wait_for_site:
    site: "{{ endpoint_failover_site }}"
    state: serving
  run_once: true
  when: endpoint_failover_site not in __endpoint_failover_held.holds | difference(__endpoint_failover_sites)

- name: End the site's maintenance
  egi.secrets.site_hold:
    site: "{{ endpoint_failover_site }}"
    state: released
  run_once: true

- name: Notify the checkers that the maintenance has ended
  ansible.builtin.import_tasks: nudge.yml
