# Derived from the inventory and the state of the host. Do not set these variables.
__dns_server_hosts: "{{ groups['dns'] | map('extract', hostvars) }}"
__dns_server_primary: "{{ __dns_server_hosts | selectattr('dns_server_kind', 'eq', 'primary') | first }}"
__dns_server_secondaries: "{{ __dns_server_hosts | selectattr('dns_server_kind', 'eq', 'secondary') }}"
__dns_server_is_primary: "{{ dns_server_kind == 'primary' }}"
__dns_server_zone_names: "{{ dns_server_zones | map(attribute='name') }}"
__dns_server_user_zones: >-
  {{ dns_server_zones | selectattr('for_users', 'defined') | selectattr('for_users', 'truthy', convert_bool=true) }}
# A secondary asks for the serial after each change. If the primary drops that query, the change arrives 5 s later.
__dns_server_exempt: "{{ dns_server_rate_limit_exempt + __dns_server_hosts | map(attribute='dns_server_address') | list }}"

__dns_server_installed: "{{ __dns_server_packages is not changed }}"  # whether it was installed before this run
# TSIG key for the updates of this role. It is created on the primary and stays there.
__dns_server_operator_key: "{{ __dns_server_key_file.content | default('') | trim }}"
__dns_server_missing_zones: "{{ __dns_server_zone_names | difference(__dns_server_has_zones) if __dns_server_is_primary else [] }}"
__dns_server_unreachable: "{{ groups['dns'] | difference(ansible_play_hosts) }}"
# Addresses of the secondaries that had the zone dns_zone in the preflight. Those that have left the run since then come last.
__dns_server_holders: >-
  {{ (ansible_play_hosts + __dns_server_unreachable) | map('extract', hostvars)
     | selectattr('dns_server_kind', 'eq', 'secondary') | selectattr('__dns_server_has_zones', 'defined')
     | selectattr('__dns_server_has_zones', 'contains', dns_zone) | map(attribute='dns_server_address') }}
# Alias → generic name.
__dns_server_aliases: "{{ endpoint_names | default([]) | egi.secrets.aliases }}"
# Records to change, as options of the module nsupdate. A server ignores a CNAME beside an A record and the reverse, so removals are first.
__dns_server_records: "{{ lookup('ansible.builtin.template', 'records.yml.j2') | from_yaml }}"
