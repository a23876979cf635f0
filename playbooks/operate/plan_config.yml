# Prints what apply_config would change, as Markdown.
# Runbook: docs/runbooks/pull-request.md
#
# What it does    It shows who would gain or lose which permissions. It changes nothing in the service.
# Requirements    You need an operator's login (docs/playbooks.md). You need neither SSH nor the ansible-vault password.
# Options         -e plan_file=plan.md also writes the plan to a file.
#                 -e as_job=true logs in as a GitHub Actions job, whose ID token must be in OIDC_ACCESS_TOKEN.
# Host down       Not affected, because it only needs the API of the active node.
# Exit code       The exit code is 0. With -e fail_on_drift=true, it is 2 if the service differs from the inventory.
#                 Without plan_file, it is also 2 if Ansible would hide a name in the plan (docs/playbooks.md#hidden-text).
---
- name: Plan the changes of the configuration
  hosts: "{{ lookup('egi.secrets.hosts', 'vault') }}"
  strategy: linear
  gather_facts: false
  vars:
    __vault_config_login_role: "{{ 'egi_secrets_review' if as_job | default(false) | egi.secrets.boolean else 'operator' }}"
    __differs: "{{ (vault_config_outcome.plan + vault_config_outcome.grants) | length > 0 }}"
  tasks:
    - name: Check the options and the variables
      egi.secrets.check_input:
        options: { as_job: bool, plan_file: str, fail_on_drift: bool }
      run_once: true

    - name: Validate the auth methods, policies and VOs
      ansible.builtin.import_role:
        name: vault_config
        tasks_from: validate

    - name: Compare the service with the inventory
      ansible.builtin.import_role:
        name: vault_config
        tasks_from: plan
      vars:
        __vault_config_for_approval: "{{ plan_file is not defined }}"  # the printed plan is the only one

    - name: Warn if the checkout is not up to date
      egi.secrets.applied_inventory:
        state: read
      run_once: true
      register: vault_config_applied_inventory
      when: __vault_config_login_role == 'operator'  # the CI job may not read the record

    - name: Write the plan to a file
      ansible.builtin.copy:
        content: "{{ vault_config_outcome.markdown }}"
        dest: "{{ plan_file | expanduser | realpath }}"
        mode: "0644"
      delegate_to: localhost
      vars: { ansible_become: false }
      run_once: true
      when: plan_file is defined

    - name: Check that the service matches the inventory
      ansible.builtin.assert:
        that: not __differs
        fail_msg: >-
          The service differs from the inventory.
          {{ vault_config_applied_inventory.message if vault_config_applied_inventory.outdated | default(false)
             else 'See the plan above, and docs/runbooks/pull-request.md#show-drift.' }}
        quiet: true
      run_once: true
      when: fail_on_drift | default(false) | egi.secrets.boolean

    - name: End the run
      egi.secrets.end_run:
        result: >-
          {{ 'Nothing was changed. After the review of the plan, run egi.secrets.operate.apply_config.' if vault_config_outcome.plan
             else 'There is nothing to apply, but the plan lists permissions outside the inventory.' if __differs
             else 'There is nothing to apply.' }}
      run_once: true
