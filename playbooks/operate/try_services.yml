# Tries the download of the server, the identity provider and the DynDNS service from the controller.
# Runbook: docs/runbooks/try-services.md
#
# What it does    It downloads and verifies the release. On temporary servers on the controller, it tests that release, and tries the
#                 inventory's logins. It prints one line for each step. It never contacts the nodes or a running service.
# Requirements    You need an access token (docs/playbooks.md). You need no host, SSH, root, PGP key or TLS file.
# Options         -e vo=<name> also tries the device login for that VO. You sign in with a browser.
#                 -e dyndns=<generic name> also sends the name's current address to the DynDNS service, once. Read the runbook first.
# Host down       Not affected, because it connects to no host.
# If interrupted  Run the playbook again. The temporary server ends with the playbook.
# Exit code       The exit code is 2 if a step has failed. A step that was not tested does not change it.
---
- name: Try the outside services
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  vars:
    __steps: "{{ [__release_step] + __test_steps + __login_steps + __dyndns_steps }}"
    __failed_steps: "{{ __steps | selectattr('result', 'eq', 'FAILED') | map(attribute='name') }}"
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

        - name: Record the result of the download
          ansible.builtin.set_fact:
            __release_step:
              name: Release
              result: passed
              text: >-
                Version {{ vault_version }} from the source {{ vault_server_source }} was
                {{ 'downloaded and verified' if vault_server_release.fetched else 'verified by an earlier run, and is in the cache' }}.
      rescue:
        - name: Record the failure of the download
          ansible.builtin.set_fact:
            __release_step: { name: Release, result: FAILED, text: "{{ ansible_failed_result.msg }}" }

    - name: Test the release
      run_once: true
      block:
        - name: Store and read secrets on a temporary server
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: try-release
          vars:
            __vault_config_try_before: report
          when: __release_step.result == 'passed'

        - name: Record the result of the test
          ansible.builtin.set_fact:
            __test_steps: "{{ __vault_config_release_test.steps if __release_step.result == 'passed' else [__no_release] }}"
          vars:
            __no_release: { name: Release test, result: not tested, text: "The step 'Release' must pass first." }
      rescue:
        - name: Record the failure of the test
          ansible.builtin.set_fact:
            __test_steps: [{ name: Release test, result: FAILED, text: "{{ ansible_failed_result.msg }}" }]

    - name: Try the identity provider
      run_once: true
      block:
        - name: Start a temporary server, configure it, log in, and stop it
          ansible.builtin.import_role:
            name: vault_config
            tasks_from: try-logins
          vars:
            __vault_config_tried_vo: "{{ vo | default('') }}"

        - name: Record the results of the logins
          ansible.builtin.set_fact:
            __login_steps: "{{ __vault_config_tried.steps }}"
      rescue:
        - name: Record the failure of the logins
          ansible.builtin.set_fact:
            __login_steps: [{ name: Logins, result: FAILED, text: "{{ ansible_failed_result.msg }}" }]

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

        - name: Record the result of the update
          ansible.builtin.set_fact:
            __dyndns_steps: "{{ __endpoint_failover_tried.steps if dyndns is defined else [__not_requested] }}"
          vars:
            __not_requested: { name: Dynamic DNS, result: not tested, text: "Add -e dyndns=<generic name>: docs/runbooks/try-services.md." }
      rescue:
        - name: Record the failure of the update
          ansible.builtin.set_fact:
            __dyndns_steps: [{ name: Dynamic DNS, result: FAILED, text: "{{ ansible_failed_result.msg }}" }]

    - name: Show the result of each step, and the proposed lines for the inventory
      egi.secrets.show:
        msg: |-
          {% for step in __steps %}
          {{ '%-10s  %s: %s' | format(step.result, step.name, step.text.split() | join(' ')) }}
          {% for line in step.lines | default([]) %}
                        {{ line }}
          {% endfor %}
          {% endfor %}
      run_once: true

    - name: Require that no step has failed
      ansible.builtin.fail:
        msg: "These steps have failed: {{ __failed_steps | join(', ') }}. See docs/runbooks/try-services.md."
      run_once: true
      when: __failed_steps | length > 0
