# For deploy/config.yml, while legacy access is enabled. Otherwise the status would miss logins at a node that joined after the cutover.
- name: Look for records of legacy logins
  ansible.builtin.stat:
    path: /var/lib/secrets-migration-uses/uses.json
    get_checksum: false
  register: __migration_noted

- name: Record legacy logins on this node too
  ansible.builtin.include_tasks: watch.yml
  when: not __migration_noted.stat.exists and not ansible_check_mode
