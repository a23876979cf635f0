---
# The accessor of a secret id is not secret. It shows whether the cluster still knows the secret id beside it.
- name: Read the accessor of the host's secret id
  ansible.builtin.command:
    argv: [sh, -c, 'cd "$0" && test -s role-id && test -s secret-id && cat secret-id.accessor', "{{ __backup_config_dir }}/approle"]
  register: __backup_accessor
  changed_when: false
  failed_when: false  # the host has none yet
  check_mode: false

- name: Create missing secret ids, and revoke those that no host has
  egi.secrets.service_identity:
    login_role: configurator
    service: backup
    held: "{{ dict(groups['vault'] | zip(groups['vault'] | map('extract', hostvars, ['__backup_accessor', 'stdout']))) }}"
    complete: true
  run_once: true
  register: __backup_issued
  no_log: "{{ hide_secrets }}"
  when: lookup('egi.secrets.has_login')

- name: Store the credentials
  egi.secrets.host_files:
    files:  # the accessor last: it shows that the others are stored
      - path: "{{ __backup_config_dir }}/approle/role-id"
        secret_content: "{{ __backup_issued.role_id }}"
        owner: "{{ __backup_user }}"
        mode: "0400"
      - path: "{{ __backup_config_dir }}/approle/secret-id"
        secret_content: "{{ __backup_new.secret_id }}"
        owner: "{{ __backup_user }}"
        mode: "0400"
      - path: "{{ __backup_config_dir }}/approle/secret-id.accessor"
        content: "{{ __backup_new.accessor }}"
        owner: "{{ __backup_user }}"
        mode: "0400"
  vars:
    __backup_new: "{{ __backup_issued.issued[inventory_hostname] }}"
  when: inventory_hostname in __backup_issued.issued | default({})

- name: Report that the hosts cannot take backups yet
  ansible.builtin.debug:
    msg: >-
      No backups are taken yet, since the hosts have no login. {{ __backup_issued.not_yet | default('Set OIDC_ACCESS_TOKEN to an access
      token of an operator.', true) }} Then run egi.secrets.deploy.backup again.
  run_once: true
  when:
    - groups['vault'] | map('extract', hostvars, ['__backup_accessor', 'stdout']) | reject | length > 0
    - __backup_issued is skipped or __backup_issued.not_yet | length > 0
