# For a run that has not read the record of removed operators. Its inventory may be old, so a node that has recipients gets no others.
- name: Remove former operators from the recipients of backups, and read the others
  egi.secrets.drop_recipients:
    settings_file: "{{ __backup_config_dir }}/settings.json"
  register: __backup_kept_recipients
  failed_when: __backup_kept_recipients.recipients is undefined

- name: Fail at the end of the run if the inventory has more recipients
  ansible.builtin.include_role:
    name: reachability
    tasks_from: fail-later
  vars:
    __reachability_problems:  # noqa: var-naming[no-role-prefix] - for that role
      - >-
        The PGP key of {{ __backup_kept_recipients.missing | join(' and ') }} was not added to the backup recipients on
        {{ inventory_hostname }}, because this run could not check whether that key was removed. Run `git pull`, log in as an operator,
        and run egi.secrets.deploy.backup. If no login works, and your inventory is current, add
        -e egi_secrets_require_current_inventory=false. See docs/runbooks/checkouts.md.
  when: __backup_kept_recipients.missing | length > 0
