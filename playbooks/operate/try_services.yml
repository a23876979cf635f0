# Tries the download of the server, the identity provider and the DynDNS service from the controller.
# Runbook: docs/runbooks/try-services.md
#
# What it does    It downloads and verifies the release. On temporary servers on the controller, it tests that release, and tries the
#                 inventory's logins. It prints one line for each step. It never contacts the nodes or a running service. The
#                 temporary server keeps its data in memory, listens on a private socket, and uses HTTPS_PROXY. It has no audit devices,
#                 rate limits or teams, and none of your own mounts and auth methods.
# Requirements    You need an access token (docs/playbooks.md) and gpg. VAULT_TOKEN is ignored. You need no host, SSH, root, PGP key
#                 or TLS file.
# Options         -e vo=<name> also tries the device login for that VO. You sign in with a browser, within ten minutes.
#                 -e dyndns=<generic name> also sends the name's current address to the DynDNS service, once. Read the runbook first.
#                 -e vault_server_cache_dir=<empty directory> downloads a cached release again.
#                 -e vault_server_upstream_architecture=<amd64 or arm64> selects your controller's CPU, if the release cannot be run.
# Host down       Not affected, because it connects to no host.
# If interrupted  Run the playbook again. The temporary server ends with the playbook.
# Exit code       The exit code is 2 if a step has failed. A step that was not tested does not change it.
---
- name: Try the outside services
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { vo: str, dyndns: str }
      run_once: true

    # Each part has a rescue, so that its failure does not hide the results of the others.
    - name: Try the download
      run_once: true
      block:
        - name: Download and verify the release
          ansible.builtin.import_role:
            name: vault_server
            tasks_from: download-release
      rescue:
        - name: Record the error of the download
          ansible.builtin.set_fact: { __release_error: "{{ ansible_failed_result.msg }}" }

    - name: Test the release
      run_once: true
      block:
        - name: Store and read secrets on a temporary server
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: try-release
          vars:
            __vault_config_try_before: report
          when: __release_error is undefined
      rescue:
        - name: Record the error of the test
          ansible.builtin.set_fact: { __test_error: "{{ ansible_failed_result.msg }}" }

    - name: Try the identity provider
      run_once: true
      block:
        - name: Start a temporary server, configure it, log in, and stop it
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: try-logins
          vars:
            __vault_config_tried_vo: "{{ vo | default('') }}"
      rescue:
        - name: Record the error of the logins
          ansible.builtin.set_fact: { __login_error: "{{ ansible_failed_result.msg }}" }

    - name: Try the DynDNS service
      run_once: true
      block:
        - name: Send the current address of the generic name
          ansible.builtin.import_role:
            name: endpoint_failover
            tasks_from: try-host-secret
          vars:
            __endpoint_failover_tried_name: "{{ dyndns | trim }}"
          when: dyndns is defined
      rescue:
        - name: Record the error of the update
          ansible.builtin.set_fact: { __dyndns_error: "{{ ansible_failed_result.msg }}" }

    - name: Show the result of each step, and check that all have passed
      egi.secrets.validate:
        what: [outside_services.steps]
      run_once: true
