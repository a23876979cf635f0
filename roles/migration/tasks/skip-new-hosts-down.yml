# For the rollback. If all new hosts that are down are in migration_new_hosts_down, they leave the play, and __migration_new_skipped
# lists them. Otherwise that list is empty. A named host that SSH can reach takes part.
- name: Check that only a minority of the new hosts is named as down
  ansible.builtin.assert:
    that: groups['vault'] | difference(migration_new_hosts_down) | length | egi.secrets.is_majority(groups['vault'] | length)
    fail_msg: >-
      migration_new_hosts_down may name only a minority of the group vault, because a majority could return and serve users beside the old
      service. Repair one of {{ migration_new_hosts_down | join(', ') }}, and remove it from the list. Nothing was changed.
    quiet: true
  run_once: true

- name: Find the new hosts that are down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: find

- name: Select the new hosts to skip
  ansible.builtin.set_fact:
    __migration_new_skipped: "{{ __reachability_down if __reachability_down is subset(migration_new_hosts_down) else [] }}"
  run_once: true

- name: Skip the new hosts that are down
  ansible.builtin.meta: end_host
  when: inventory_hostname in __migration_new_skipped

- name: Check that the servers of the skipped hosts are down too
  ansible.builtin.wait_for:
    host: "{{ hostvars[item].vault_connect_address or hostvars[item].vault_node_fqdn }}"
    port: "{{ hostvars[item].vault_api_port | egi.secrets.integer }}"
    state: stopped
    connect_timeout: 2
    timeout: 3
    msg: >-
      SSH cannot reach {{ item }}, but its server accepts connections, so users could write there during the rollback. Switch the host off.
      If you cannot, and accept the loss of all writes since the cutover, add -e lose_writes=true. Nothing was changed.
  loop: "{{ __migration_new_skipped }}"
  run_once: true
  check_mode: false
  when: not migration_lose_writes
