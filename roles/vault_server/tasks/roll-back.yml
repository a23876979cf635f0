# The new server was never unsealed, so the previous release can still open the data. It starts sealed.
- name: Read the server's log
  ansible.builtin.command:
    argv: "{{ __vault_server_log_command }}"
  register: __vault_server_log
  changed_when: false

- name: Read the previous release from the backup
  ansible.builtin.stat:
    path: "{{ __vault_server_previous_release }}"
  register: __vault_server_previous

- name: Check that there is a backup of the previous release
  ansible.builtin.assert:
    that: __vault_server_previous.stat.exists
    fail_msg: >-
      The server on {{ inventory_hostname }} does not start, and cannot be rolled back, because there is no backup of its previous release.
      It logged: {{ __vault_server_log_end }}. Correct the cause, and run this playbook again. Do not start an older release with this data.
      If the server cannot be repaired, follow docs/runbooks/damaged-node.md. The other nodes were not changed.
    quiet: true

- name: Select the previous release
  egi.secrets.host_files:
    files:
      - {path: "{{ __vault_server_current }}", state: link, target: "{{ __vault_server_previous.stat.lnk_target }}"}

- name: Restore the previous configuration and unit
  ansible.builtin.copy:
    remote_src: true
    src: "{{ __vault_server_previous_dir }}/{{ item | basename }}"
    dest: "{{ item }}"
    owner: root
    group: "{{ __vault_server_user if item == __vault_server_config_file else 'root' }}"
    mode: "{{ '0640' if item == __vault_server_config_file else '0644' }}"
  loop: ["{{ __vault_server_config_file }}", "{{ __vault_server_unit_file }}"]

- name: Reset the count of failed starts
  ansible.builtin.command:
    argv: [systemctl, reset-failed, "{{ __vault_server_profile.unit }}"]
  changed_when: false

- name: Start the previous release
  ansible.builtin.systemd_service:
    name: "{{ __vault_server_profile.unit }}"
    state: restarted
    daemon_reload: true

- name: Wait until the server responds
  egi.secrets.run_module: {module: egi.secrets.node_state, options: "{{ __vault_server_state_options }}"}
  register: __vault_server_answer
  until: (__vault_server_answer.state.server or {}).get('health') is mapping
  retries: 60
  delay: 1

- name: Set the reason for the rollback
  ansible.builtin.set_fact:
    vault_server_rolled_back: >-
      {{ inventory_hostname }} did not start with {{ vault_version }} and the configuration of the inventory, and was rolled back to
      {{ __vault_server_answer.state.versions.running }} with its previous configuration. Its server logged:
      {{ __vault_server_log_end }}
