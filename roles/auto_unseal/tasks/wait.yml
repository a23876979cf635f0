# For the rolling restart, before the operator's shares are submitted.
- name: Allow a node that was rolled back to unseal itself
  ansible.builtin.file:
    path: "{{ __auto_unseal_profile.paths.previous_dir }}"
    state: absent
  changed_when: false  # the rollback copy is temporary
  when: vault_server_rolled_back is defined

- name: Wait until the node has unsealed itself
  ansible.builtin.command:
    argv: ["{{ __auto_unseal_command }}", wait]
    removes: "{{ __auto_unseal_config_dir }}/settings.json"
  register: __auto_unseal_waited
  changed_when: false

- name: Report a node that needs the operators' shares
  ansible.builtin.debug:
    msg: "{{ __auto_unseal_waited.stdout }}"
  when:
    - __auto_unseal_waited.start | default(none) is not none  # the command has run
    - __auto_unseal_waited.stdout | length > 0
