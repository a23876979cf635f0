---
# A server that was not restarted after joining may store a new key without the new threshold: docs/runbooks/rekey.md.
- name: Record whether a server is started with data
  ansible.builtin.import_tasks: record-starts.yml

- name: Check whether the server has initialised the cluster or was started with its data
  ansible.builtin.stat:
    path: "{{ __vault_cluster_start_mark }}"
    get_checksum: false
  register: __vault_cluster_marked
