---
# Adds one host. __membership_participants are this host and the members that can be reached.
- name: Install the new host and open the members' firewalls to it
  ansible.builtin.include_role:
    name: vault_server
  vars:
    vault_server_members_changing: true
    vault_server_leaving_addresses: "{{ __membership_leaving_addresses }}"
    vault_server_allow_empty_disk: "{{ vault_node_id == membership_plan.next.name }}"
  when: inventory_hostname in __membership_participants

# Until this point, the members' own firewalls have blocked their connections to the new host's cluster port.
- name: Check the connections between the members and the new host
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: check-connections
  vars:
    __vault_server_reached: "{{ __membership_participants }}"
    __vault_server_joining: "{{ membership_plan.next.name }}"
  when: inventory_hostname in __membership_participants

# The lock may expire during a long installation.
- name: Renew the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
    rolespec_validate: false

- name: Prepare the departing members for the new host
  ansible.builtin.include_tasks: prepare-leaving-member.yml
  loop: "{{ __membership_leaving_voters }}"
  loop_control: { loop_var: membership_former }

- name: Copy the newest unseal bundle to the controller and all nodes
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: compare-bundles
  vars:
    vault_cluster_hosts: "{{ __membership_participants }}"
  when: inventory_hostname in __membership_participants

- name: Join the new host to the cluster, and submit the operator's shares
  egi.secrets.unseal:
    members: "{{ __membership_participants + __membership_leaving_voters }}"
    bundle: "{{ hostvars[__membership_participants | first].vault_cluster_init.bundle }}"
    new_members: ["{{ membership_plan.next.name }}"]
  run_once: true
  register: membership_unseal
  failed_when: membership_unseal is failed and not membership_unseal.blocked | default([])

- name: Restart the new host's server if a wrong share has blocked it
  when: membership_unseal.blocked | default([]) | length > 0
  block:
    - name: Restart the new host's server, and submit the shares again
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: restart-blocked
      vars:
        vault_cluster_hosts: "{{ __membership_participants + __membership_leaving_voters }}"
        vault_cluster_blocked: "{{ membership_unseal.blocked }}"
        __vault_cluster_new_members: ["{{ membership_plan.next.name }}"]
      when: inventory_hostname in __membership_participants

    - name: Use the result of the second attempt
      ansible.builtin.set_fact:
        membership_unseal: "{{ hostvars[__membership_participants | first].vault_cluster_unseal }}"

- name: Record whether the new member may have loaded an old encryption key
  egi.secrets.takeover:
    members: "{{ __membership_participants + __membership_leaving_voters }}"
    joined: "{{ membership_plan.next.name }}"
  run_once: true

# The new host has Raft data now.
- name: Read the state of the hosts again
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: read-state
  when: inventory_hostname in __membership_participants

- name: End the run if shares of other operators are missing
  when: __membership_sealed | length > 0
  vars:
    __membership_sealed: "{{ (groups['vault'] | egi.secrets.cluster_view(hostvars, ansible_play_hosts, unseal=membership_unseal)).sealed }}"
  block:
    - name: Print which operators must run the playbook next
      egi.secrets.show:
        last: true
        msg: >-
          NOT FINISHED: {{ membership_unseal.messages | join(' ') | replace('egi.secrets.operate.unseal', __membership_playbook) }}
          Use the same options. Their run unseals {{ __membership_sealed | join(' and ') }} and continues.
      run_once: true

    - name: Release the lock
      ansible.builtin.include_role:
        name: vault_cluster
        tasks_from: unlock

    - name: End the run
      ansible.builtin.meta: end_play
