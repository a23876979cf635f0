# Ends the hold of a site, so that it can get generic names again.
- name: Make the checkers test the site immediately
  ansible.builtin.import_tasks: nudge.yml

- name: End the site's maintenance, when it is available and its node has caught up
  egi.secrets.site_hold:
    site: "{{ endpoint_failover_site }}"
    state: released
    verify: true
  run_once: true

- name: Notify the checkers that the maintenance has ended
  ansible.builtin.import_tasks: nudge.yml
