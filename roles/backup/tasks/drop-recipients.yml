# Only for a run that has compared its checkout, because an old inventory would remove a new operator. No failure stops the run.
- name: Remove former operators from the recipients of backups
  egi.secrets.drop_recipients:
    settings_file: "{{ __backup_config_dir }}/settings.json"
  vars: { ansible_ssh_retries: 0 }
  become: true
  register: __backup_recipients
  ignore_unreachable: true
  ignore_errors: true  # a broken host must not hold back a revocation. failed_when does not apply if sudo fails
