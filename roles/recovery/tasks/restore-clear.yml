# Otherwise servers that site.yml has started would join before the snapshot is restored.
- name: Stop all servers
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: retire
  vars:
    vault_server_wipe: false

# It is not deleted, because neither the marker nor the record proves that nobody needs it.
- name: Move the data of an interrupted restore aside
  ansible.builtin.command:
    argv: [bash, -s, "{{ __recovery_data_dir }}", "{{ __recovery_config_dir }}"]
    stdin: "{{ lookup('ansible.builtin.file', 'move-data-aside') }}"
  register: __recovery_moved
  changed_when: __recovery_moved.stdout | length > 0
  when: __recovery_unfinished is not none

- name: Report where that data is
  egi.secrets.show:
    msg: The earlier data of {{ inventory_hostname }} is now in {{ __recovery_moved.stdout }}. Delete it when the service works again.
  when: __recovery_moved.stdout | default('') | length > 0

- name: Remove the marker of an earlier restore
  ansible.builtin.file:
    path: "{{ __recovery_marker }}"
    state: absent

- name: Remove the keys for auto-unseal, so that only operators unseal the restored data
  ansible.builtin.include_role:
    name: auto_unseal
    tasks_from: remove
