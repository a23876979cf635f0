- name: Install the other nodes
  ansible.builtin.include_role:
    name: vault_server
  vars:
    __vault_server_restoring: true
    __vault_server_follows_restore: true  # their servers start when the first node is unsealed
  when: inventory_hostname != __recovery_first_node

- name: Record on each node that the data is from a backup
  egi.secrets.host_files:
    files: ["{{ __recovery_after_restore }}"]

- name: Write the keys to the other nodes
  ansible.builtin.import_tasks: restore-keys.yml
  when: __recovery_plan.phase != 'finish' and inventory_hostname != __recovery_first_node

- name: Write the older unseal bundles to the nodes
  ansible.builtin.copy:
    src: "{{ item.value }}"
    dest: "{{ __recovery_config_dir }}/{{ item.key }}"
    owner: root
    group: root
    mode: "0600"
  loop: "{{ __recovery_opened.bundles | dict2items | rejectattr('key', 'eq', 'unseal-bundle.json') }}"
