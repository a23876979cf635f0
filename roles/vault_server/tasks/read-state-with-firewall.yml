# For show-status, which must also work when the address of a member is unknown, such as with a name that does not resolve.
- name: Read the state of the node
  block:
    - name: Read the state, and compare the firewall with the inventory
      ansible.builtin.import_tasks: read-state.yml
      vars:
        __vault_server_expected_firewall: "{{ lookup('ansible.builtin.template', 'peers.nft.j2') }}"
  rescue:
    - name: Read the state without the firewall
      ansible.builtin.import_tasks: read-state.yml

    - name: Keep the firewall's error for the status
      ansible.builtin.set_fact:
        vault_server_firewall_error: "{{ ansible_failed_result.msg | default('no reason given') }}"
