---
# For a deployment in which a member is down. That member may have the data of a cluster, so no new cluster may be installed beside it.
- name: Look for the unseal bundle of an existing cluster
  ansible.builtin.stat:
    path: "{{ __vault_cluster_node_bundle }}"
    get_checksum: false
  become: true
  any_errors_fatal: true  # an error of sudo must not look like a missing cluster
  register: __vault_cluster_existing
  when: "'vault' in group_names"

- name: Require all hosts for a first installation
  ansible.builtin.import_role:
    name: reachability
    tasks_from: require
  vars:
    __reachability_why: No reachable node belongs to a cluster, and a first installation needs every member.
  when: ansible_play_hosts | map('extract', hostvars) | map(attribute='__vault_cluster_existing.stat.exists', default=false) is not any
