- name: Validate the servers, the zones and the TSIG keys
  egi.secrets.validate:
    what: [dns.zones, dns.keys, dns.user_zones]
    note: Nothing was changed.
  run_once: true

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host

- name: Look for the zone files
  ansible.builtin.command:
    argv: "{{ ['sh', '-c', __dns_server_list_zones, __dns_server_zone_dir] + __dns_server_zone_names }}"
  vars:
    __dns_server_list_zones: for zone; do [ ! -e "$0/$zone.db" ] || echo "$zone"; done
    __dns_server_zone_dir: "{{ '/var/lib/bind' if __dns_server_is_primary else '/var/cache/bind' }}"
  register:
    __dns_server_has_zones: _task.result.stdout_lines | default([])
  changed_when: false
  check_mode: false

- name: Require all DNS servers before zones are created
  ansible.builtin.assert:
    that: >-
      __dns_server_missing_zones | length == 0 or __dns_server_unreachable | length == 0 or dns_server_begin_afresh | egi.secrets.boolean
    fail_msg: >-
      {{ inventory_hostname }} does not have the zone {{ __dns_server_missing_zones | join(', ') }}.
      {{ __dns_server_unreachable | join(', ') }} could have it with all its records, but was not reached. Start that host, and run this
      again. To create empty zones instead, add -e dns_server_begin_afresh=true: the checkers add the generic names again within seconds,
      and other records are lost.
    quiet: true
