---
# vault_cluster_step: begin starts a rekey, give submits old shares, verify submits new shares, close makes the new ones valid.
- name: Renew the lock
  ansible.builtin.import_tasks: lock.yml

- name: Find the nodes that may do a rekey
  ansible.builtin.include_tasks: rekey-nodes.yml
  when: vault_cluster_step == 'begin' or __vault_cluster_marked is not defined

- name: Take a backup before the keys are replaced
  ansible.builtin.include_tasks: rekey-backup.yml
  when: vault_cluster_step == 'begin' and vault_cluster_rekey_backup | egi.secrets.boolean and not ansible_check_mode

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

- name: Report what is left to do
  ansible.builtin.debug:
    msg: "{{ vault_cluster_init.messages }}"
  run_once: true
  when: vault_cluster_init.messages | length > 0

- name: Fail if the cluster has not stored the new threshold and share count
  ansible.builtin.fail:
    msg: "{{ vault_cluster_init.msg }}"
  run_once: true
  when: vault_cluster_init.msg is defined
