---
# A process that does not respond may hang or restart in a loop. Wait for it too, and roll it back if necessary.
- name: Start stopped servers, and wait for those that do not respond
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: start
  when: not __rolling_restart_server_answers and not ansible_check_mode

- name: Restart a server that has sealed itself because it lacked the encryption key
  when: vault_server_state.sealed_itself and vault_server_state.server.health.sealed | default(false)
  block:
    - name: Restart the sealed server
      ansible.builtin.systemd_service:
        name: "{{ (vault_product | egi.secrets.product_profile).unit }}"
        state: restarted

    - name: Read the state of the restarted server
      ansible.builtin.include_role:
        name: vault_server
        tasks_from: read-state
        rolespec_validate: false
