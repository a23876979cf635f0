# auto_unseal_node: Raft node id. On that node itself, this deletes its own key and all keys of its tang.
- name: Delete the keys that open the node's key
  ansible.builtin.command:
    argv: ["{{ __auto_unseal_command }}", revoke, "{{ auto_unseal_node }}"]
    removes: "{{ __auto_unseal_config_dir }}/settings.json"
  register: auto_unseal_revoked
  changed_when: "'deleted' in auto_unseal_revoked.stdout | default('')"
