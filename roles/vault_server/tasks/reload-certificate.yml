# A reload does not interrupt clients.
- name: Reload the server
  ansible.builtin.systemd_service:
    name: "{{ __vault_server_profile.unit }}"
    state: reloaded

# A server that cannot read the new files logs an error, and keeps its old certificate.
- name: Wait until all listeners serve the certificate on disk
  egi.secrets.run_module: {module: egi.secrets.node_state, options: "{{ __vault_server_state_options }}"}
  register: __vault_server_reloaded
  until: __vault_server_reloaded.state.reload_pending | length == 0
  retries: 10
  delay: 1
  failed_when: false  # the last task fails, with the server's log
  when: not ansible_check_mode

- name: Explain why the server has not loaded the certificate
  when: not ansible_check_mode and __vault_server_reloaded.state.reload_pending | length > 0
  block:
    - name: Read the server's log
      ansible.builtin.command:
        argv: "{{ __vault_server_log_command }}"
      register: __vault_server_log
      changed_when: false

    - name: Report why the reload failed
      ansible.builtin.fail:
        msg: >-
          The reload of {{ inventory_hostname }} failed: {{ __vault_server_reloaded.state.reload_pending | join('; ') }}. Its server
          logged: {{ __vault_server_log_end }}. It still serves its old certificate, but may not start again with the files in
          {{ __vault_server_tls_dir }}. Correct the files, then run egi.secrets.operate.rotate_tls.
