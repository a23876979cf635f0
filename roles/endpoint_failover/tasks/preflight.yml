- name: Check that each generic name has a host secret
  ansible.builtin.assert:
    that: __endpoint_failover_names_without_secret | length == 0
    fail_msg: >-
      endpoint_failover_secrets has no secret for {{ __endpoint_failover_names_without_secret | join(', ') }}. Set the host secret
      from the DynDNS service for each generic name, encrypted with ansible-vault. Nothing was changed.
    quiet: true
  vars:
    __endpoint_failover_names_without_secret: >-
      {{ endpoint_failover_names | map(attribute='name')
         | difference(endpoint_failover_secrets | dict2items | selectattr('value') | map(attribute='key')) | sort }}
  run_once: true

- name: Check that the CA files can be read
  ansible.builtin.assert:
    that: __endpoint_failover_ca_files | map(attribute='content') | join | length > 0
    quiet: true
  run_once: true

- name: Validate the settings of the checker
  egi.secrets.validate:
    what: checker
    settings: "{{ __endpoint_failover_settings }}"
    note: >-
      These settings come from endpoint_failover_names, endpoint_failover_check and the other variables endpoint_failover_*. The checkers
      were not changed.
