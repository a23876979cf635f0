# Runs before the lock is taken, and needs no login, because it reads only the inventory.
- name: Check that the generic names can be moved
  ansible.builtin.assert:
    that: __endpoint_failover_enabled or endpoint_failover_names | length == 0
    fail_msg: >-
      The inventory has no endpoint_failover_dyndns_url, so this playbook cannot move
      {{ endpoint_failover_names | map(attribute='name') | join(', ') }}. Change the records in your DNS yourself, and wait for their TTL
      (docs/dns.md). Nothing was changed.
    quiet: true
  run_once: true
