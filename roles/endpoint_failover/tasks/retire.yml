# For a host that is no longer a site, or a service without DynDNS: the checker must neither report nor move names.
- name: Look for the checker's settings
  ansible.builtin.stat:
    path: /etc/endpoint-failover
  register: __endpoint_failover_installed

- name: Remove the checker
  when: __endpoint_failover_installed.stat.exists
  block:
    - name: Remove the cron entry and the host secrets, so that no more updates are sent
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: [/etc/cron.d/endpoint-failover, /etc/endpoint-failover/dyndns]

    # Starting a new checker stops the running one. The new checker exits after one check.
    - name: Stop the running checker
      ansible.builtin.command:
        argv: "{{ __endpoint_failover_command + ['check', '--once'] }}"
      changed_when: true
      failed_when: false  # the installation may be broken, and a running checker exits by itself within minutes

    - name: Remove the program, its state, metrics, settings and credentials
      ansible.builtin.import_role:
        name: host_program
        tasks_from: remove
      vars:
        __host_program_spec: "{{ __endpoint_failover_program }}"
