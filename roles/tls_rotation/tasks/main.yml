---
# Needs the decision of decide.yml. If no node needs a new certificate, this only checks the served ones.

# Checkers read their CA file only when a run starts. Without this, they would refuse the new certificates for up to a minute.
- name: Start a new run of the failover checkers
  ansible.builtin.include_role:
    name: endpoint_failover
    tasks_from: start-run
  when:
    - tls_rotation_plan.nodes | length > 0
    - tls_rotation_checker_ca.content is defined
    - not ansible_check_mode

- name: Renew the certificate of one node after the other
  ansible.builtin.include_tasks: node.yml
  loop: "{{ tls_rotation_plan.nodes }}"
  loop_control: { loop_var: tls_rotation_node }

- name: Read the certificate of every listener
  egi.secrets.tls_listeners:
    listeners: "{{ ansible_play_hosts | map('extract', hostvars) | egi.secrets.tls_listeners }}"
    ca_file: "{{ vault_cluster_ca_file }}"
    wanted: "{{ tls_rotation_plan.wanted }}"
    patience: 10
  delegate_to: localhost
  run_once: true
  become: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  register: tls_rotation_listeners

- name: Check that every listener serves the inventory's certificate
  ansible.builtin.assert:
    that: tls_rotation_listeners.problems | length == 0
    fail_msg: >-
      {{ tls_rotation_listeners.problems | join(' ') }} Run egi.secrets.operate.rotate_tls again. If a certificate or its CA has expired,
      run egi.secrets.site instead, which installs the new files through SSH.
    quiet: true
  run_once: true
  when: not ansible_check_mode

- name: Wait until the nodes in this play are healthy
  egi.secrets.wait_until_healthy:
    absent: "{{ __tls_rotation_absent }}"
    tolerance: 0
  run_once: true
  when: tls_rotation_plan.nodes | length > 0 and not ansible_check_mode

- name: Remove the backups of the old certificates
  ansible.builtin.file:
    path: "{{ (vault_product | egi.secrets.product_profile).paths.previous_tls_dir }}"
    state: absent
  when: tls_rotation_plan.phase != 'trust'

- name: Show the served certificates and the next step
  egi.secrets.show:
    msg: "{{ tls_rotation_listeners.served + [tls_rotation_plan.next] }}"
    last: true
  run_once: true
