# Old name of an entry point: docs/upgrading.md.
- name: Warn that the old name was used
  egi.secrets.renamed:
    old: the entry point generate_root of the role vault_cluster
    new: the playbook egi.secrets.operate.generate_root

- name: Continue without hosts that are down
  ansible.builtin.import_role:
    name: reachability

- name: Check the nodes, the unseal bundle and the active node
  ansible.builtin.import_tasks: root-preflight.yml

- name: Start or continue the root token generation
  ansible.builtin.import_tasks: start-root-attempt.yml

- name: Submit your shares
  ansible.builtin.import_tasks: submit-root-shares.yml

- name: Replace the root token by one that expires
  egi.secrets.root_token:
    state: present
    token_file: "{{ vault_cluster_root_token_file }}"
    records: ["{{ vault_cluster_root_attempt.record }}"]
    ttl: "{{ vault_cluster_root_token_ttl }}"
  run_once: true
  register: vault_cluster_root_token
  when: vault_cluster_root_attempt.complete | default(false)

- name: Record the token on each node
  ansible.builtin.import_tasks: write-root-record.yml
  vars:
    vault_cluster_root_record: "{{ vault_cluster_root_token.record | default('') }}"
  when: vault_cluster_root_token.record is defined

- name: Report what to do next
  ansible.builtin.debug:
    msg: >-
      {{ vault_cluster_root_attempt.messages | default([])
         + (vault_cluster_root_token.messages | default([vault_cluster_root_attempt.missing | default('')])) }}
  run_once: true

- name: Report the hosts that have missed this run
  ansible.builtin.import_role:
    name: reachability
    tasks_from: report
  vars:
    __reachability_then: You do not need to repeat this run when a node is back.
