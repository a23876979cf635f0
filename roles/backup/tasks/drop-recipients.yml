# Only for a run that has compared its checkout, because an old inventory would remove a new operator. No failure stops the run.
- name: Remove former operators from the recipients of backups
  egi.secrets.drop_recipients:
    settings_file: "{{ __backup_config_dir }}/settings.json"
    removed_keys: "{{ vault_config_applied_inventory.removed_keys }}"
  vars: { ansible_ssh_retries: 0 }
  become: true
  register: __backup_recipients
  ignore_unreachable: true
  ignore_errors: true  # a broken host must not hold back a revocation. failed_when does not apply if sudo fails

- name: Fail at the end of the run if a key file is missing, or a removal was not recorded
  ansible.builtin.include_role:
    name: reachability
    tasks_from: fail-later
  vars:
    __backup_unrecorded: >-
      The removal of a PGP key was not recorded, so an old inventory could undo it. {{ vault_config_applied_inventory.removals_unknown }}
    __reachability_problems: >-  # noqa: var-naming[no-role-prefix] - for that role
      {{ vault_config_applied_inventory.problems
         + ([__backup_unrecorded] if vault_config_applied_inventory.removals_unknown and __backup_recipients is changed else []) }}
  when: __reachability_problems | length > 0

- name: Report the nodes that may still encrypt backups to a removed key
  when: vault_config_applied_inventory.outdated_hosts | length > 0 and not __backup_deployed_later | default(false)
  block:
    - name: Compare the recipients with the removed keys
      egi.secrets.confirm_recipients:
        login_role: configurator
        removed_keys: "{{ vault_config_applied_inventory.removed_keys }}"
        outdated_hosts: "{{ vault_config_applied_inventory.outdated_hosts }}"
      run_once: true
      register: __backup_confirmed

    - name: Fail at the end of the run if a node has not dropped a removed key
      ansible.builtin.include_role:
        name: reachability
        tasks_from: fail-later
      vars:
        __reachability_problems: "{{ __backup_confirmed.problems }}"  # noqa: var-naming[no-role-prefix] - for that role
