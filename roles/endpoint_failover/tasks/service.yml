- name: Start cron
  ansible.builtin.systemd_service:
    name: cron.service
    enabled: true
    state: started

- name: Create the directory for fencing requests
  ansible.builtin.command:
    argv: [systemd-tmpfiles, --create, /etc/tmpfiles.d/endpoint-failover.conf]
    creates: /run/endpoint-failover

- name: Enable or disable fencing
  ansible.builtin.systemd_service:
    name: endpoint-failover-fence.path
    enabled: "{{ endpoint_failover_fence | egi.secrets.boolean }}"
    state: "{{ 'started' if endpoint_failover_fence | egi.secrets.boolean else 'stopped' }}"
    daemon_reload: true
  when: not ansible_check_mode

- name: Start the checker with the new files
  ansible.builtin.include_tasks: start-run.yml
  when: __endpoint_failover_changed
