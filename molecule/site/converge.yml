---
- name: Log in as an operator
  hosts: vault
  gather_facts: false
  tasks:
    # Operators set OIDC_ACCESS_TOKEN. That is not possible here, because Molecule starts before the identity provider exists.
    - name: Get an access token for alice
      ansible.builtin.set_fact:
        vault_cluster_jwt: "{{ lookup('ansible.builtin.pipe', lab_checkout ~ '/playbooks/lab/files/lab-token alice') }}"
      no_log: true

- name: Deploy the service, and unseal it with the keys of two operators
  ansible.builtin.import_playbook: egi.secrets.site
  vars:
    vault_cluster_gnupg_homes: ["{{ lab_state_dir }}/gpg/alice", "{{ lab_state_dir }}/gpg/bob"]
