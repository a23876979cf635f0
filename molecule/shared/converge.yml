# Alice deploys the nodes and submits her share. Bob submits his, and Alice submits hers to the nodes that have joined.
---
- name: Deploy the nodes as alice
  ansible.builtin.import_playbook: egi.secrets.deploy.vault
  vars:
    vault_cluster_gnupg_homes: ["{{ lab_state_dir }}/gpg/alice"]

- name: Unseal the first node as bob
  ansible.builtin.import_playbook: ../../playbooks/operate/unseal.yml
  vars:
    vault_cluster_gnupg_homes: ["{{ lab_state_dir }}/gpg/bob"]

- name: Unseal the other nodes as alice
  ansible.builtin.import_playbook: ../../playbooks/operate/unseal.yml
  vars:
    vault_cluster_gnupg_homes: ["{{ lab_state_dir }}/gpg/alice"]
