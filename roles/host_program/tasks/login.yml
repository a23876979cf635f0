# Each host has its own secret id. The accessor beside it is not secret, and shows whether the cluster still knows the secret id.
- name: Create AppRole credentials for each host
  vars:
    __host_program_present: "{{ __host_program_spec.login.hosts | select('in', ansible_play_hosts) }}"
    __host_program_held: >-
      {{ dict(__host_program_present | zip(__host_program_present | map('extract', hostvars, ['__host_program_state', 'accessor']))) }}
    __host_program_answer: "{{ hostvars[__host_program_present | first].__host_program_issued }}"
  block:
    # The first host sends the request for all hosts. run_once would be wrong, because the hosts of a play can have different AppRoles.
    - name: Create missing secret ids, and revoke those that no host has
      egi.secrets.service_identity:
        login_role: configurator
        service: "{{ __host_program_spec.login.role }}"
        held: "{{ __host_program_held }}"
        complete: "{{ __host_program_present | length == __host_program_spec.login.hosts | length }}"
      register: __host_program_issued
      no_log: "{{ hide_secrets }}"
      any_errors_fatal: true
      when:
        - inventory_hostname == __host_program_present | first and lookup('egi.secrets.has_login')
        - not ansible_check_mode or __host_program_held.values() is any  # check mode has not created a new AppRole

    - name: Stop here if the host keeps its credentials
      ansible.builtin.meta: end_role
      when: __host_program_state.accessor | default('') != '' and inventory_hostname not in __host_program_answer.issued | default({})

    - name: Store the credentials of {{ __host_program_spec.command | basename }}
      egi.secrets.host_files:
        files: "{{ __host_program_credentials | map('combine', {'owner': __host_program_owner, 'mode': '0400'}) }}"
      vars:
        __host_program_credentials:  # the accessor is written last, because it marks the credentials as complete
          - path: "{{ __host_program_spec.login.directory }}/role-id"
            secret_content: "{{ __host_program_answer.role_id }}"
          - path: "{{ __host_program_spec.login.directory }}/secret-id"
            secret_content: "{{ __host_program_answer.issued[inventory_hostname].secret_id }}"
          - path: "{{ __host_program_spec.login.directory }}/secret-id.accessor"
            content: "{{ __host_program_answer.issued[inventory_hostname].accessor }}"
      register:
        __host_program_login_changed: _task.result is not skipped
      when: inventory_hostname in __host_program_answer.issued | default({})

    - name: Report hosts without credentials
      ansible.builtin.debug:
        msg: >-
          {{ __host_program_spec.command | basename }}
          on {{ __host_program_held | dict2items | rejectattr('value') | map(attribute='key') | join(', ') }}
          cannot log in to the cluster yet, so {{ __host_program_spec.login.without }}.
          {{ __host_program_answer.not_yet | default('OIDC_ACCESS_TOKEN is not set. Set it, or a working OIDC_AGENT_ACCOUNT.', true) }}
          Then run this playbook again.
      when:
        - __host_program_state.accessor == ''
        - not lookup('egi.secrets.has_login') or __host_program_answer.not_yet | default('') | length > 0
