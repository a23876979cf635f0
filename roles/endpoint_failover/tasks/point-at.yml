# After a restore there are no checkers yet. endpoint_failover_node: the node that gets all names. Sets endpoint_failover_pointed.
- name: Read the settings of the generic names
  ansible.builtin.import_tasks: declare-names.yml

- name: Resolve the address of the node
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ endpoint_failover_node }}"]

- name: Point the generic names at the node
  egi.secrets.point_names:
    names: "{{ endpoint_failover_declared }}"
    host_secrets: "{{ endpoint_failover_secrets if __endpoint_failover_enabled else {} }}"
    addresses: >-
      {{ dict(__endpoint_failover_movable | map(attribute='name') | product([hostvars[endpoint_failover_node].endpoint_address])) }}
  delegate_to: "{{ endpoint_failover_node }}"
  run_once: true
  register: endpoint_failover_pointed
  failed_when: false  # the DynDNS server may be lost too. The data is restored without it, and the playbook says what is missing
