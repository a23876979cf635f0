# Generates a root token from a threshold of unseal key shares, for an emergency in which nobody can log in.
# Runbook: docs/runbooks/generate-root.md
#
# What it does    It starts an attempt through the Unix socket of the active node, or continues the attempt that a playbook started. It
#                 submits the shares that you can decrypt, and says how many are missing and who holds them. After the last share, it
#                 creates an expiring root token, encrypts it to its operator, and revokes the non-expiring one. When you no longer need the
#                 token, run egi.secrets.operate.discard_root. The nodes record the attempt in root-attempt.json, which contains no secret.
# Requirements    You need your PGP key (GNUPGHOME, agent or smart card) and SSH access to the nodes. The operator who receives the
#                 token must run the playbook last.
# Options         -e operator=<name> says who receives the token (required). All operators must give the same name.
# Safety checks   That operator must hold a share. No second token is generated while one is valid. An attempt that was not started by
#                 a playbook receives no share: it is cancelled and reported.
# Host down       Continues on the other hosts, and names the hosts that it has not reached.
# If interrupted  Run the playbook again. It revokes any token that the interrupted run left behind.
---
- name: Generate a root token from shares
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

    - name: Continue without hosts that are down
      ansible.builtin.import_role:
        name: reachability

    - name: Check the nodes, the unseal bundle and the active node
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: root-preflight

    - name: Start or continue the root token generation
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: start-root-attempt

    - name: Resolve the address of the active node
      ansible.builtin.import_role:
        name: delegation
      vars:
        delegation_targets: ["{{ __vault_cluster_view.active }}"]

    # Too few shares is not an error.
    - name: Submit your shares
      egi.secrets.generate_root:
        socket: "{{ __vault_cluster_profile.paths.socket }}"
        operator: "{{ vault_cluster_root_for }}"
        records: ["{{ vault_cluster_root_attempt.record }}"]
        now: "{{ hostvars[__vault_cluster_view.active].vault_cluster_member.root.now }}"
        bundle: "{{ vault_cluster_init.bundle }}"
      delegate_to: "{{ __vault_cluster_view.active }}"
      run_once: true
      register: vault_cluster_root_attempt

    - name: Record the progress on each node
      ansible.builtin.import_role:
        name: vault_cluster
        tasks_from: write-root-record
      vars:
        vault_cluster_root_record: "{{ vault_cluster_root_attempt.record | default('') }}"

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

    - name: End the run
      egi.secrets.end_run:
        then: You do not need to repeat this run when a node is back.
      run_once: true
