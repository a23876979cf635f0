# A new cluster must not take the names from a service that runs, such as the one that it will replace.
- name: Check that no host responds at the generic names
  ansible.builtin.wait_for:
    host: "{{ item.name }}"
    port: "{{ item.port | default(vault_api_port) | egi.secrets.integer }}"
    state: stopped
    connect_timeout: 3
    timeout: 1
  loop: "{{ endpoint_failover_names | default([]) }}"
  loop_control: { label: "{{ item.name }}" }
  run_once: true
  register:
    __node_certificate_names_in_use: _task.loop_result.results | default([]) | selectattr('msg', 'defined') | map(attribute='item.name')
  failed_when: false  # the result decides on the next tasks
  when: not node_certificate_take_names | egi.secrets.boolean

- name: Report generic names that were not moved
  ansible.builtin.debug:
    msg: >-
      A host responds at {{ __node_certificate_names_in_use | join(' and ') }}, so no generic name was moved. If it is not a member, the CA
      cannot validate the name. To take the names from that host, add -e node_certificate_take_names=true.
  run_once: true
  when: __node_certificate_names_in_use | length > 0

- name: Point the generic names at the first node
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: point-at
  vars:
    endpoint_failover_node: "{{ ansible_play_hosts | map('extract', hostvars) | egi.secrets.first_candidate }}"
  when: __node_certificate_names_in_use | length == 0

# A node that has a certificate orders none, so nothing else would show this.
- name: Record names that were not taken for the end of the run
  ansible.builtin.set_fact:
    __later_generic_names:
      - "The generic names were NOT taken. {{ endpoint_failover_pointed.msg }}"
  when: node_certificate_take_names | egi.secrets.boolean and endpoint_failover_pointed.msg is defined
