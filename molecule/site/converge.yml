# callback_plugins/log_in.py logs in as alice.
---
- name: Deploy the service, and unseal it with the keys of two operators
  ansible.builtin.import_playbook: egi.secrets.site
  vars:
    vault_cluster_gnupg_homes: ["{{ lab_state_dir }}/gpg/alice", "{{ lab_state_dir }}/gpg/bob"]
