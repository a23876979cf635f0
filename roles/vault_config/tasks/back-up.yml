# Runs before the configuration is applied. It needs an operator's login. If the backup fails, it sets
# __vault_config_backup_failed, so that the run applies the rest, and fails at its end.
- name: Take a backup if the run will delete or convert secrets
  when:
    - vault_config_mounts | length > 0 or vault_config_remove | select('match', __vault_config_with_secrets) | length > 0
    - new_backup | default(true) | egi.secrets.boolean
    - not ansible_check_mode
  block:
    - name: Find the mounts and VO folders that will be deleted or converted
      egi.secrets.configure:
        login_role: configurator
        declared: "{{ __vault_config_declared }}"
        policy_dir: "{{ vault_config_policy_dir }}"
        remove: "{{ vault_config_remove }}"
        concurrency: "{{ vault_config_concurrency }}"
      vars:
        __vault_config_comparing: true  # secrets that cannot be decrypted are left out
      run_once: true
      check_mode: true
      diff: false
      changed_when: false
      register: __vault_config_planned

    - name: Back up the secrets that will be deleted or converted
      vars:
        __backup_removed: >-
          {{ __vault_config_planned.plan | selectattr('action', 'eq', 'remove') | map(attribute='id')
             | select('match', __vault_config_with_secrets) }}
        __backup_deleted: "{{ (__backup_removed + __vault_config_planned.upgraded) | join(', ') }}"
        __backup_change: >-
          {{ ((['deleted'] if __backup_removed else [])
              + (['converted to KV version 2'] if __vault_config_planned.upgraded else [])) | join(' or ') }}
      when: __backup_deleted | length > 0
      block:
        - name: Take the backup
          ansible.builtin.include_role:
            name: backup
            tasks_from: before-deletion

        - name: Keep the secrets if the backup has failed
          ansible.builtin.set_fact:
            __vault_config_backup_failed: "{{ not __backup_attempt.name }}"
