# Makes a root token from a threshold of shares, if nobody can log in. Runbook: docs/runbooks/generate-root.md
#
# What it does   starts an attempt on the active node's Unix socket, or continues the one that a playbook started; submits the shares
#                that you can decrypt; says how many are missing, and who has them. After the last share, replaces the token by one
#                that expires, encrypted to its operator, and revokes the first one
# What it needs  -e operator=<who gets the token>, the same for all operators; your PGP key (GNUPGHOME, agent, smart card); SSH to
#                the nodes. The operator who gets the token runs it last
# What it refuses  an operator without a share; a second token while one is valid. It cancels and reports an attempt that no playbook
#                started, and sends no share to it
# When it stops halfway  run it again. It revokes tokens that a killed run left. When you have finished: discard-root.yml
---
- name: Make a root token from shares
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    vault_cluster_root_for: "{{ operator | default('') }}"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { operator: str }
      run_once: true

    - name: Check the nodes, the unseal bundle and the active node
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: root-preflight

    - name: Start or continue the operators' attempt
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: start-root-attempt

    - name: Submit your shares
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: submit-root-shares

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
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: write-root-record
      vars:
        vault_cluster_root_record: "{{ vault_cluster_root_token.record | default('') }}"
      when: vault_cluster_root_token.record is defined

    - name: Report what to do next
      ansible.builtin.debug:
        msg: >-
          {{ vault_cluster_root_attempt.messages | default([])
             + (vault_cluster_root_token.messages | default([vault_cluster_root_attempt.missing | default('')])) }}
      run_once: true
