# Runs on the lost hosts.
- name: Search the host
  vars:
    member: "{{ hostvars[groups['vault'] | first] }}"  # the lost hosts are in another group, without its variables
    product_data_dir: "{{ (member.vault_product | egi.secrets.product_profile).paths.data_dir }}"
    data_dir: "{{ vault_server_data_dir | default(member.vault_server_data_dir | default(product_data_dir)) }}"
  block:
    - name: Look for the Raft log
      ansible.builtin.stat:
        path: "{{ data_dir }}/raft/raft.db"
        get_checksum: false
      register: __recovery_raft_log
      ignore_unreachable: true
      timeout: 300  # a host with a dead disk can accept SSH, and then hang
  rescue:
    - name: Continue to the check that names this host
      ansible.builtin.meta: noop
