# auto_unseal_node: Raft node id. On that node itself, this deletes its own key and all keys of its tang.
- name: Delete the tang keys that can decrypt the node's key
  ansible.builtin.command:
    argv: ["{{ __auto_unseal_command }}", revoke, "{{ auto_unseal_node }}"]
    removes: "{{ __auto_unseal_config_dir }}/settings.json"
  vars: { ansible_ssh_retries: 2 }  # the command can be repeated safely
  register: auto_unseal_revoked
  changed_when:
    - auto_unseal_revoked.start | default(none) is not none  # the command has run
    - auto_unseal_revoked.rc == 0 and (auto_unseal_revoked.stdout | from_json).changes | length > 0
