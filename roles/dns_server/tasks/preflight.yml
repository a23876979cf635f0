- name: Validate the servers and zones
  ansible.builtin.assert:
    that:
      - __dns_server_hosts | selectattr('dns_server_kind', 'eq', 'primary') | length == 1
      - __dns_server_zone_names | unique | length == dns_server_zones | length
      - __dns_server_zone_names | difference(dns_server_update_keys.keys() | list) | length == 0
    fail_msg: >-
      The settings of the group dns are inconsistent. Exactly one host must be the primary (dns_server_kind is
      {{ __dns_server_hosts | map(attribute='dns_server_kind') | join(', ') }}). Each zone must be declared once (dns_server_zones has
      {{ __dns_server_zone_names | join(', ') }}) and needs an update key (dns_server_update_keys has
      {{ dns_server_update_keys.keys() | join(', ') }}). Nothing was changed.
    quiet: true
  run_once: true

# The loop has only the names of the keys, because Ansible prints a failed item.
- name: Validate the TSIG keys
  ansible.builtin.assert:
    that: __dns_server_tsig_key is match('^[A-Za-z0-9+/]{43}=$')
    fail_msg: >-
      The TSIG key {{ item }} is not 32 bytes in base64: it has {{ __dns_server_tsig_key | length }} characters. Create one with
      `head -c 32 /dev/urandom | base64`, and encrypt it with ansible-vault. Nothing was changed.
    quiet: true
  vars:
    __dns_server_tsig_key: "{{ (dns_server_transfer_key if item == 'transfer' else dns_server_update_keys[item]) | trim }}"
  loop: "{{ dns_server_update_keys.keys() | list + ['transfer'] }}"
  run_once: true

- name: Validate the generic names
  ansible.builtin.assert:
    that: item.1.endswith('.' ~ item.0.name)
    fail_msg: "{{ item.1 }} is not in the zone {{ item.0.name }}. Correct dns_server_zones. Nothing was changed."
    quiet: true
  loop: "{{ dns_server_zones | subelements('names', skip_missing=true) }}"
  loop_control: { label: "{{ item.1 }}" }
  run_once: true

- name: Check that user zones have their own key and contain no generic name
  ansible.builtin.assert:
    that:
      - item.names | default([]) | length == 0
      - endpoint_names | default([]) | selectattr('name', 'search', ('.' ~ item.name) | regex_escape ~ '$') | length == 0
      - __dns_server_secrets | map('trim') | select('eq', dns_server_update_keys[item.name] | trim) | length == 1
    fail_msg: >-
      {{ item.name }} has for_users. So it must contain no generic name, and its update key must differ from all other keys. Correct
      dns_server_zones or dns_server_update_keys. Nothing was changed.
    quiet: true
  vars:
    __dns_server_secrets: "{{ dns_server_update_keys.values() | list + [dns_server_transfer_key] }}"
  loop: "{{ __dns_server_user_zones }}"
  loop_control: { label: "{{ item.name }}" }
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
  register: __dns_server_zone_files
  changed_when: false
  check_mode: false

- name: Remember which zones the host has
  ansible.builtin.set_fact:
    __dns_server_has_zones: "{{ __dns_server_zone_files.stdout_lines }}"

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
