# Otherwise a new site with the same name would be on hold from the start.
- name: Read the maintenance holds
  egi.secrets.site_hold:
    state: read
  run_once: true
  register: __endpoint_failover_held

- name: End the maintenance of sites that are not in the inventory
  egi.secrets.site_hold:
    site: "{{ item }}"
    state: released
  loop: "{{ __endpoint_failover_held.holds | difference(__endpoint_failover_sites) }}"
  run_once: true

# Otherwise no other site could be booked or drained at that time.
- name: Cancel the booked downtimes of sites that are not in the inventory
  egi.secrets.site_booking:
    site: ""
    state: pruned
    sites: "{{ __endpoint_failover_sites }}"
  run_once: true
  register: __endpoint_failover_pruned

- name: Report the cancelled downtimes
  egi.secrets.show:
    msg: "{{ __endpoint_failover_pruned.messages }}"
  run_once: true
