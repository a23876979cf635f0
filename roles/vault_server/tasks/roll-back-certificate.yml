# The server still serves the old certificate, but could not start again with the new files.
- name: Read the server's log
  ansible.builtin.command:
    argv: "{{ __vault_server_log_command }}"
  register: __vault_server_log
  changed_when: false

# The reload below registers the log again, also when it skips that task.
- name: Save the last lines of the log
  ansible.builtin.set_fact:
    __vault_server_log_of_new_pair: "{{ __vault_server_log_end }}"

- name: Restore the previous certificate and key
  egi.secrets.tls_rollback:
    state: restored
    certificate: "{{ __vault_server_tls_dir }}/server.crt"
    directory: "{{ __vault_server_previous_tls_dir }}"
    key_group: "{{ __vault_server_user }}"
  register: __vault_server_restored
  failed_when: false  # the next task fails, with the server's log

- name: Fail if there is no backup of the certificate
  ansible.builtin.assert:
    that: __vault_server_restored.msg is not defined
    fail_msg: >-
      {{ inventory_hostname }} does not serve its new certificate, and the old one could not be restored:
      {{ __vault_server_restored.msg | default('') }} {{ __vault_server_served.problems | default([]) | join(' ') }} Its server logged:
      {{ __vault_server_log_of_new_pair }}. The server continues with the certificate that it has loaded, but may not start again with
      the files on its disk. Correct the node's TLS files in the inventory, and run egi.secrets.operate.rotate_tls again. No further
      node was changed.
    quiet: true

- name: Reload the previous certificate
  ansible.builtin.include_tasks: reload-certificate.yml

- name: Remove the backup of the certificate and key
  ansible.builtin.file:
    path: "{{ __vault_server_previous_tls_dir }}"
    state: absent

- name: Set the reason for the rollback
  ansible.builtin.set_fact:
    vault_server_certificate_rolled_back: >-
      {{ inventory_hostname }} did not serve its new certificate, and the old one was restored:
      {{ __vault_server_served.problems | default([]) | join(' ') }} Its server logged:
      {{ __vault_server_log_of_new_pair }}
