# For playbooks that continue without a host that is down. Later tasks do not wait for it again.
- name: Find the hosts that can be reached
  ansible.builtin.raw: "true"
  vars: { ansible_ssh_retries: 0 }
  register: endpoint_failover_contact
  changed_when: false
  failed_when: false  # without sudo, the host gives no report later
  check_mode: false
  ignore_unreachable: true
