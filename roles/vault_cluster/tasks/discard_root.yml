# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point discard_root of the role vault_cluster
    new: the playbook egi.secrets.operate.discard_root

- name: Continue without hosts that are down
  ansible.builtin.import_role:
    name: reachability

- name: Check the nodes, the unseal bundle and the active node
  ansible.builtin.import_tasks: root-preflight.yml

- name: Revoke the root token
  egi.secrets.root_token:
    state: absent
    token_file: "{{ vault_cluster_root_token_file }}"
    records: "{{ ansible_play_hosts | map('extract', hostvars) | egi.secrets.root_records }}"
    ttl: "{{ vault_cluster_root_token_ttl }}"
  run_once: true
  register: vault_cluster_root_token

- name: Cancel the attempt in progress, and remove the records and the encrypted token
  ansible.builtin.import_tasks: discard-root.yml

- name: Report the hosts that have missed this run
  ansible.builtin.import_role:
    name: reachability
    tasks_from: report
  vars:
    __reachability_then: When a node is back, run this playbook again to remove its record of the token.
