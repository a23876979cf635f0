# Each checker has its own secret id. The accessor beside it is not secret, and shows whether the secret id is still valid.
- name: Read the accessor of the checker's secret id
  ansible.builtin.command:
    argv: [sh, -ec, 'cd "$0"; test -s role-id; test -s secret-id; cat secret-id.accessor', /etc/endpoint-failover]
  register: __endpoint_failover_stored_accessor
  changed_when: false
  failed_when: false  # the checker has none yet
  check_mode: false

- name: Create missing secret ids, and revoke those that no checker has
  egi.secrets.service_identity:
    login_role: configurator
    service: checker
    held: "{{ __endpoint_failover_accessors }}"
    complete: "{{ ansible_play_hosts | length == groups['vault'] | length }}"
  run_once: true
  register: __endpoint_failover_issued
  no_log: "{{ hide_secrets }}"
  when: lookup('egi.secrets.has_login')

- name: Store the checker's credentials
  egi.secrets.host_files:
    files: "{{ __endpoint_failover_credentials | egi.secrets.failover_secret_files('/etc/endpoint-failover') }}"
  vars:
    __endpoint_failover_credentials:  # the accessor last: it shows that the others are stored
      role-id: "{{ __endpoint_failover_issued.role_id }}"
      secret-id: "{{ __endpoint_failover_new_identity.secret_id }}"
      secret-id.accessor: "{{ __endpoint_failover_new_identity.accessor }}"
  register: __endpoint_failover_credentials_stored
  when: __endpoint_failover_new_identity | length > 0

- name: Report checkers without credentials
  ansible.builtin.debug:
    msg: >-
      The checkers on {{ __endpoint_failover_hosts_without_credentials | join(', ') }} cannot log in to the cluster yet, so they move
      no names. {{ __endpoint_failover_reason }} Then run this playbook again.
  vars:
    __endpoint_failover_hosts_without_credentials: >-
      {{ __endpoint_failover_accessors | dict2items | rejectattr('value') | map(attribute='key') }}
    __endpoint_failover_reason: >-
      {{ __endpoint_failover_issued.not_yet
         | default('OIDC_ACCESS_TOKEN is not set. Export the access token of an operator.', true) }}
  run_once: true
  when:
    - __endpoint_failover_hosts_without_credentials | length > 0
    - __endpoint_failover_issued is skipped or __endpoint_failover_issued.not_yet | length > 0
