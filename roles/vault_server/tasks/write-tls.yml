- name: Write the TLS files
  block:
    - name: Write the TLS files and the private key
      egi.secrets.host_files:
        files: "{{ __vault_server_tls_dirs + __vault_server_tls_to_write }}"
      register: __vault_server_tls_files
      no_log: "{{ hide_secrets }}"

    - name: Report the changed TLS files
      ansible.builtin.debug:
        var: __vault_server_tls_files.changed_paths
      when: __vault_server_tls_files['changed_paths'] | length > 0
  rescue:
    - name: Report why the TLS files could not be written
      ansible.builtin.fail:
        msg: "The TLS files could not be written: {{ __vault_server_tls_files.msg }}"
