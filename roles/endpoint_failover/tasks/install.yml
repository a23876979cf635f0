- name: Install the program, its settings and its secrets
  ansible.builtin.include_role:
    name: host_program
    public: true
  vars:
    __host_program_spec: "{{ __endpoint_failover_program }}"
    __host_program_files: >-
      {{ __host_program_settings + __endpoint_failover_ca_files
         + endpoint_failover_secrets | dict2items | selectattr('key', 'in', __host_program_generic_names) | items2dict
         | egi.secrets.failover_secret_files('/etc/endpoint-failover/dyndns') + __host_program_start_files }}
    __host_program_generic_names: "{{ __endpoint_failover_movable | map(attribute='name') }}"
    __host_program_settings:
      - { path: /etc/endpoint-failover, state: directory, group: endpoint-failover, mode: "0750" }
      - { path: /etc/endpoint-failover/dyndns, state: directory, group: endpoint-failover, mode: "0750" }
      - path: /etc/endpoint-failover/settings.json
        content: "{{ __endpoint_failover_settings | to_nice_json(indent=1, sort_keys=false) }}\n"
        group: endpoint-failover
        mode: "0640"
      - { path: /var/lib/endpoint-failover, state: directory, owner: endpoint-failover, group: endpoint-failover, mode: "0700" }
      - { path: /var/lib/secrets-metrics, state: directory }
      - { path: /var/lib/secrets-metrics/checker, state: directory, owner: endpoint-failover }
    __host_program_start_files:
      - { path: /etc/tmpfiles.d/endpoint-failover.conf, content: "{{ lookup('ansible.builtin.template', 'tmpfiles.conf.j2') }}" }
      - { path: /etc/cron.d/endpoint-failover, content: "{{ lookup('ansible.builtin.template', 'cron.j2') }}" }

# Before the first configuration, no operator can log in to read the credentials.
- name: Continue in check mode only if a checker is installed
  ansible.builtin.meta: end_role
  when:
    - ansible_check_mode
    - ansible_play_hosts | map('extract', hostvars, ['__host_program_account', 'changed']) is all
