- name: Book or cancel the downtime
  egi.secrets.site_booking:
    site: "{{ endpoint_failover_site }}"
    state: "{{ endpoint_failover_booking }}"
    start: "{{ endpoint_failover_start }}"
    end: "{{ endpoint_failover_end }}"
    duration: "{{ endpoint_failover_duration }}"
    time_zone: "{{ endpoint_failover_time_zone }}"
    why: "{{ endpoint_failover_why }}"
    by: "{{ endpoint_failover_by }}"
  run_once: true
  register: __endpoint_failover_booked

- name: Make the checkers read the booked downtimes immediately
  ansible.builtin.import_tasks: nudge.yml

- name: Report the site's booked downtimes
  egi.secrets.show:
    msg: "{{ __endpoint_failover_booked.messages }}"
    last: true
  run_once: true
