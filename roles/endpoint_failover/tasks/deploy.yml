# The program endpoint-failover runs on each node, started by cron. It checks all sites and changes DNS if a site fails. It can also stop
# the local server, if that is active and cannot write.
- name: Deploy the checker
  when: __endpoint_failover_enabled
  block:
    - name: Install the program, its settings and its secrets
      ansible.builtin.include_role:
        name: host_program
        public: true
      vars:
        __host_program_spec: "{{ __endpoint_failover_program }}"
        __host_program_look_for: [/run/endpoint-failover]
        __host_program_files: >-
          {{ __host_program_settings + __endpoint_failover_ca_files
             + endpoint_failover_secrets | dict2items | selectattr('key', 'in', __host_program_generic_names) | items2dict
             | egi.secrets.failover_secret_files('/etc/endpoint-failover/dyndns') + __host_program_start_files }}
        __host_program_generic_names: "{{ __endpoint_failover_movable | map(attribute='name') }}"
        __host_program_settings:
          - { path: /etc/endpoint-failover, state: directory, group: endpoint-failover, mode: "0750" }
          - { path: /etc/endpoint-failover/dyndns, state: directory, group: endpoint-failover, mode: "0750" }
          - path: /etc/endpoint-failover/settings.json
            content: "{{ __endpoint_failover_settings | to_nice_json(indent=1, sort_keys=false) }}\n"
            group: endpoint-failover
            mode: "0640"
          - { path: /var/lib/endpoint-failover, state: directory, owner: endpoint-failover, group: endpoint-failover, mode: "0700" }
          - { path: /var/lib/secrets-metrics, state: directory }
          - { path: /var/lib/secrets-metrics/checker, state: directory, owner: endpoint-failover }
        __host_program_start_files:
          - { path: /etc/tmpfiles.d/endpoint-failover.conf, content: "{{ lookup('ansible.builtin.template', 'tmpfiles.conf.j2') }}" }
          - { path: /etc/cron.d/endpoint-failover, content: "{{ lookup('ansible.builtin.template', 'cron.j2') }}" }

    # Before the first configuration, no operator can log in to read the credentials.
    - name: Continue in check mode only if a checker is installed
      ansible.builtin.meta: end_role
      when:
        - ansible_check_mode
        - ansible_play_hosts | map('extract', hostvars, ['__host_program_account', 'changed']) is all

    - name: Create the checkers' credentials
      ansible.builtin.include_role:
        name: host_program
        tasks_from: login
      vars:
        __host_program_spec: "{{ __endpoint_failover_program }}"

    - name: Create the directory for fencing requests
      ansible.builtin.command:
        argv: [systemd-tmpfiles, --create, /etc/tmpfiles.d/endpoint-failover.conf]
        creates: /run/endpoint-failover
      when: "'/run/endpoint-failover' not in __host_program_state.present"

    - name: Start cron, and enable or disable fencing
      egi.secrets.units:
        units:
          - name: cron.service
          - name: endpoint-failover-fence.path
            state: "{{ 'started' if endpoint_failover_fence | egi.secrets.boolean else 'stopped' }}"

    - name: Start the checker with the new files
      ansible.builtin.include_tasks: start-run.yml
      when: __endpoint_failover_changed

    - name: Wait for the checker's first check
      ansible.builtin.command:
        argv: "{{ __endpoint_failover_command + ['status', '--json'] }}"
      register: __endpoint_failover_first_status
      changed_when: false
      failed_when: false  # the command fails until the first check has run; the next task reports a missing check
      check_mode: false
      until: (__endpoint_failover_first_status | egi.secrets.judge_first_check).made
      retries: 90
      delay: 1
      when:
        - endpoint_failover_verify | egi.secrets.boolean
        - __host_program_has_login  # a checker cannot run without credentials
        - __endpoint_failover_changed or not ansible_check_mode

    - name: Check that the checker runs
      egi.secrets.validate:
        what: [checker.running]
      when: __endpoint_failover_first_status is not skipped

    # The checker that starts first raises alarms about the others until it reads their reports.
    - name: Wait until this checker has the reports of the others
      ansible.builtin.raw: "{{ __endpoint_failover_status_command }}"
      vars: { ansible_ssh_use_tty: false }
      register: __endpoint_failover_joined_status
      changed_when: false
      failed_when: false  # a checker that does not report must not stop the deployment of the others; show_status lists it
      until: >-
        (__endpoint_failover_joined_status
         | egi.secrets.judge_first_check(ansible_play_hosts | map('extract', hostvars, 'site_name'))).unheard == []
      retries: 30
      delay: 2
      when:
        - endpoint_failover_verify | egi.secrets.boolean
        - __endpoint_failover_first_status is not skipped and __endpoint_failover_changed

    - name: Send a test update to the DynDNS service
      ansible.builtin.command:
        argv: [/usr/local/bin/endpoint-failover, try-dyndns]
      register: endpoint_failover_dyndns_trial
      changed_when: false
      failed_when: false  # the next task warns
      when: __endpoint_failover_first_status is not skipped and not ansible_check_mode

    - name: Check that the checkers can update the generic names
      egi.secrets.validate:
        what: [checker.updates]
      run_once: true
      when: not ansible_check_mode

    # The checker that start-run.yml has started ends after a few minutes. Last, because cron starts jobs only at the full minute.
    - name: Check that cron starts the checker
      ansible.builtin.include_tasks: verify-cron.yml
      when:
        - endpoint_failover_verify | egi.secrets.boolean and not ansible_check_mode
        - __endpoint_failover_cron_changed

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
