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

- name: Record a missing key file or an unrecorded removal for the end of the run
  ansible.builtin.set_fact:
    __later_removed_keys: "{{ __later_removed_keys | default([]) + __backup_problems }}"
  vars:
    __backup_unrecorded: >-
      The removal of a PGP key was not recorded, so an old inventory could undo it. {{ vault_config_applied_inventory.removals_unknown }}
    __backup_problems: >-
      {{ vault_config_applied_inventory.problems
         + ([__backup_unrecorded] if vault_config_applied_inventory.removals_unknown and __backup_dropped else []) }}
    __backup_dropped: >-
      {{ ansible_play_hosts | map('extract', hostvars) | map(attribute='__backup_recipients.changed', default=false) is any }}
  run_once: true
  when: __backup_problems | length > 0

- name: Find the nodes that may still encrypt backups to a removed key
  egi.secrets.confirm_recipients:
    login_role: configurator
    removed_keys: "{{ vault_config_applied_inventory.removed_keys }}"
    outdated_hosts: "{{ vault_config_applied_inventory.outdated_hosts }}"
  run_once: true
  register:
    __later_outdated_recipients: >-
      hostvars[inventory_hostname].__later_outdated_recipients | default([]) + _task.result.problems | default([])
  when: vault_config_applied_inventory.outdated_hosts | length > 0 and not __backup_deployed_later | default(false)
