# The program endpoint-failover runs on each node, started by cron. It checks all sites and changes DNS if a site fails. It can also stop
# the local server, if that is active and cannot write.
- name: Deploy the checker
  when: __endpoint_failover_enabled
  block:
    - name: Install the checker
      ansible.builtin.import_tasks: install.yml

    - name: Create the checkers' credentials
      ansible.builtin.include_role:
        name: host_program
        tasks_from: login
      vars:
        __host_program_spec: "{{ __endpoint_failover_program }}"

    - name: Start the checker
      ansible.builtin.import_tasks: service.yml

    - name: Wait for the first check
      ansible.builtin.import_tasks: verify.yml

- name: Run without checkers
  when: not __endpoint_failover_enabled
  block:
    - name: Remove the checker, if there is one
      ansible.builtin.include_tasks: retire.yml

    - name: Report that there are no checkers
      ansible.builtin.debug:
        msg: >-
          No failover checkers{{ ' (the installed ones are removed)' if __endpoint_failover_installed.stat.exists else '' }}: the inventory
          has no {{ 'endpoint_failover_dyndns_url' if endpoint_failover_names else 'endpoint_names' }}, so DNS is not updated when a site
          fails.
      run_once: true
