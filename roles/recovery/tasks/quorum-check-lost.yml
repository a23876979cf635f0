# Changes nothing. Needs __recovery_raft_log of the lost hosts.

# Test from this host and from the controller, because a network failure may affect one of them.
- name: Check whether the lost servers respond
  ansible.builtin.uri: &health
    url: "https://{{ '[' ~ address ~ ']' if ':' in address else address }}:{{ vault_api_port }}/v1/sys/seal-status"
    validate_certs: false  # any response counts, also one with a bad certificate. No token or share is sent
    use_proxy: false  # the error of a proxy would look like a lost server
    timeout: 10
  vars: &address
    address: "{{ hostvars[item].vault_connect_address or hostvars[item].vault_node_fqdn }}"
  loop: "{{ __recovery_lost }}"
  register: __recovery_answers
  failed_when: false  # a lost server is expected not to respond
  check_mode: false

- name: Check whether the lost servers respond to the controller
  ansible.builtin.uri: *health
  vars: *address
  loop: "{{ __recovery_lost }}"
  register: __recovery_answers_here
  failed_when: false  # a lost server is expected not to respond
  check_mode: false
  delegate_to: localhost
  become: false

- name: Check that the lost hosts have no data
  egi.secrets.validate:
    what: [quorum.lost_hosts]
    note: Nothing was changed.
  register: __recovery_lost_hosts

- name: Require that the lost hosts are wiped or isolated, if auto-unseal is installed
  ansible.builtin.include_role:
    name: auto_unseal
    tasks_from: require-fenced
  vars:
    auto_unseal_lost: "{{ __recovery_lost }}"
    auto_unseal_unfenced: "{{ __recovery_lost_hosts.down | reject('in', __recovery_fenced) }}"
