# The inventory may be old, or lack a key file. So a node that has recipients keeps its own keys in those cases, and gets only the
# recipients that applied_inventory allows.
- name: Update the recipients of backups, and read them
  egi.secrets.drop_recipients:
    settings_file: "{{ __backup_config_dir }}/settings.json"
    removed_keys: "{{ vault_config_applied_inventory.removed_keys }}"
    add: "{{ vault_config_applied_inventory.allowed_recipients }}"
  register:
    __backup_kept_recipients: _task.result
    __later_recipients: hostvars[inventory_hostname].__later_recipients | default([]) + _task.result.problems | default([])
  failed_when: __backup_kept_recipients.recipients is undefined
