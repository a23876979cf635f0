---
# vault_cluster_step: begin starts a rekey, give submits old shares, verify submits new shares, close makes the new ones valid.
- name: Renew the lock
  ansible.builtin.import_tasks: lock.yml

- name: Find the nodes that may do a rekey
  ansible.builtin.include_tasks: rekey-nodes.yml
  when: vault_cluster_step == 'begin' or __vault_cluster_marked is not defined

- name: Take a backup before the keys are replaced
  when: vault_cluster_step == 'begin' and vault_cluster_rekey_backup | egi.secrets.boolean and not ansible_check_mode
  block:
    - name: Check whether the node takes backups
      ansible.builtin.stat:
        path: /etc/secrets-backup/settings.json
        get_checksum: false
      register: __vault_cluster_backups

    - name: Find out whether this run may replace the keys
      egi.secrets.rekey:
        anew: "{{ vault_cluster_rekey_anew | egi.secrets.boolean }}"
        step: begin
        quiet: true
        safe_nodes: "{{ __vault_cluster_safe_nodes }}"
      check_mode: true
      changed_when: false
      run_once: true
      register: __vault_cluster_rekey_plan
      when: __vault_cluster_backup_hosts | length > 0

    - name: Report that no other node can verify a backup
      ansible.builtin.debug:
        msg: No backup is taken before this rekey, because no other node can verify it.
      run_once: true
      when: __vault_cluster_rekey_plan.replaces_keys | default(false) and __vault_cluster_backup_hosts | length == 1

    - name: Take a backup, and require that another node has verified it
      when: __vault_cluster_rekey_plan.replaces_keys | default(false) and __vault_cluster_backup_hosts | length > 1
      block:
        - name: Set an empty report for nodes that take no backups yet
          ansible.builtin.set_fact:
            backup_status: {}  # noqa: var-naming[no-role-prefix] - the role backup reads it from every host of the play
          when: inventory_hostname not in __vault_cluster_backup_hosts

        - name: Take a backup, and let the other nodes verify it
          ansible.builtin.include_role:
            name: backup
            tasks_from: take
          when: inventory_hostname in __vault_cluster_backup_hosts

        - name: Require a verified backup
          ansible.builtin.assert:
            that: hostvars[__vault_cluster_backup_hosts | first].backup_taken | length > 0
            fail_msg: >-
              There is no new verified backup, so no share was sent. {{ hostvars[__vault_cluster_backup_hosts | first].backup_problem }}
              Repair the backups with egi.secrets.site. If the rekey cannot wait, add -e vault_cluster_rekey_backup=false.
            quiet: true
          run_once: true

        # The lock may expire during the backup. A skipped import would overwrite vault_cluster_lock.
        - name: Renew the lock
          ansible.builtin.include_tasks: lock.yml

- name: "Run the rekey step {{ vault_cluster_step }}"
  egi.secrets.rekey:
    anew: "{{ vault_cluster_rekey_anew | egi.secrets.boolean }}"
    step: "{{ vault_cluster_step }}"
    safe_nodes: "{{ __vault_cluster_safe_nodes }}"
  run_once: true
  register: vault_cluster_init  # contains the updated unseal bundle
  failed_when: vault_cluster_init is failed and vault_cluster_init.bundle is not defined  # the nodes get new keys in any case

# The new bundle does not contain the old shares. The old bundle is written first, so that each node has them after an interruption.
- name: Write the replaced unseal bundle to each node
  egi.secrets.host_files:
    files:
      - path: "{{ __vault_cluster_retired }}"
        content: "{{ vault_cluster_init.retired }}"
        owner: root
        group: root
        mode: "0600"
  when: vault_cluster_init.retired | length > 0

- name: Write the unseal bundle to each node
  ansible.builtin.import_tasks: write-bundle.yml

- name: Check that the cluster has stored the new threshold and share count
  ansible.builtin.fail:
    msg: "{{ vault_cluster_init.msg }}"
  run_once: true
  when: vault_cluster_init.msg is defined
