---
# vault_cluster_blocked: `blocked` of egi.secrets.unseal. Registers vault_cluster_unseal anew.
# A server is blocked if it has received a wrong share while joining, or has sealed itself because it lacked the encryption key.
- name: Check that the blocked server is on this host and has no data
  ansible.builtin.command:
    argv: [grep, -qF, core/keyring, "{{ __vault_cluster_data_dir }}/vault.db"]
  register: __vault_cluster_keyring
  changed_when: false
  failed_when: __vault_cluster_keyring.rc != 1
  when: vault_node_id in vault_cluster_blocked and not vault_server_state.sealed_itself | default(false)

# A joining server ignores the signal, so systemd kills it after 30 s.
- name: Restart the blocked server
  ansible.builtin.systemd_service:
    name: "{{ __vault_cluster_profile.unit }}"
    state: restarted
  when: vault_node_id in vault_cluster_blocked

- name: Report the restart
  ansible.builtin.debug:
    msg: >-
      {{ vault_node_id }} received a share that does not belong to this cluster while joining (anybody can send
      one), and had to be restarted. Your shares are sent again. Operators who ran this before must run it again.
  when: __vault_cluster_keyring is not skipped

- name: Report the restart of a server that had sealed itself
  ansible.builtin.debug:
    msg: "{{ vault_node_id }} had sealed itself because it lacked the encryption key, so it is restarted before it is unsealed."
  when: vault_node_id in vault_cluster_blocked and vault_server_state.sealed_itself | default(false)

- name: Record that the server runs as a new process
  ansible.builtin.set_fact:
    vault_server_state: "{{ vault_server_state | combine({'sealed_itself': false}) }}"  # noqa: var-naming[no-role-prefix] - of vault_server
  when: vault_node_id in vault_cluster_blocked and vault_server_state.sealed_itself | default(false)

- name: Submit the operator's shares again
  egi.secrets.unseal:
    bundle: "{{ vault_cluster_init.bundle }}"
    use_bundle: true
    new_members: "{{ __vault_cluster_new_members | default([]) }}"
  run_once: true
  register: vault_cluster_unseal
