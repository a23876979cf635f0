---
- name: Renew the lock
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: lock
    rolespec_validate: false

- name: Wait until all members are healthy, and plan the next change
  ansible.builtin.include_tasks: plan.yml

- name: Wipe the data of a host that will join
  when: membership_plan.next.kind == 'empty'  # it has data of an earlier membership or of another cluster
  block:
    - name: Stop the joining host's server, and wipe its data
      ansible.builtin.include_tasks: stop-former-member.yml
      loop: "{{ groups['vault'] }}"
      loop_control: { loop_var: membership_former }
      when: hostvars[membership_former].vault_node_id == membership_plan.next.name

    - name: Read the state of the hosts again
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: read-state

- name: Remove a member
  when: membership_plan.next.kind in ['step down', 'remove']
  block:
    # Do this first, so that an interrupted run cannot leave a removed member that unseals itself.
    - name: Revoke the member's key, if the nodes unseal themselves
      ansible.builtin.include_role:
        name: auto_unseal
        tasks_from: revoke
      vars:
        auto_unseal_node: "{{ membership_plan.next.name }}"

    - name: Remove the member from Raft
      egi.secrets.membership:
        act: "{{ membership_plan.next.name }}"
        hosts: "{{ groups['vault'] | map('extract', hostvars) | egi.secrets.disks_of_members }}"
        remove: "{{ membership_remove }}"
        wipe: "{{ membership_wipe | egi.secrets.boolean }}"
      run_once: true

    - name: Stop the removed server if it can be reached
      ansible.builtin.include_tasks: stop-former-member.yml
      loop: "{{ membership_leaving }}"
      loop_control: { loop_var: membership_former }
      when: hostvars[membership_former].vault_node_id == membership_plan.next.name

- name: Add a host
  ansible.builtin.include_tasks: add.yml
  when: membership_plan.next.kind == 'add'
