# Like create-with-services.yml, and the nodes are an unsealed cluster without configuration.
---
- name: Create the hosts from the snapshot
  ansible.builtin.import_playbook: create-with-services.yml
  vars:
    scenario_with_cluster: true

- name: Unseal the nodes as two operators
  ansible.builtin.import_playbook: egi.secrets.operate.unseal
  vars:
    vault_cluster_gnupg_homes: ["{{ lab_state_dir }}/gpg/alice", "{{ lab_state_dir }}/gpg/bob"]
