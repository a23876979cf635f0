# Changes nothing, and needs no cluster.
- name: Validate the generic names
  ansible.builtin.import_tasks: check-names.yml

- name: Validate what the checkers need
  when: __endpoint_failover_enabled
  block:
    - name: Validate the settings of the checker, and the records in DNS
      egi.secrets.validate:
        what: [checker.mail, checker.ca_files, checker.secrets, checker.addresses, checker.settings, checker.records]
        note: Nothing was changed.
      run_once: true

    - name: Check that the host is supported, or continue without it if it is down
      ansible.builtin.import_role:
        name: reachability
        tasks_from: check-host
