# Changes nothing, and needs no cluster.
- name: Validate the generic names
  ansible.builtin.import_tasks: check-names.yml

- name: Validate what the checkers need
  when: __endpoint_failover_enabled
  block:
    - name: Check that each generic name has a host secret
      ansible.builtin.assert:
        that: __endpoint_failover_names_without_secret | length == 0
        fail_msg: >-
          endpoint_secrets has no secret for {{ __endpoint_failover_names_without_secret | join(', ') }}. Set the host secret
          from the DynDNS service for each generic name, encrypted with ansible-vault. Without a DynDNS service, remove
          endpoint_failover_dyndns_url. Nothing was changed.
        quiet: true
      vars:
        __endpoint_failover_names_without_secret: >-
          {{ __endpoint_failover_movable | map(attribute='name')
             | difference(endpoint_failover_secrets | dict2items | selectattr('value') | map(attribute='key')) | sort }}
      run_once: true

    # Debian's cron sends no mail at all if an address has another character.
    - name: Validate the mail addresses
      ansible.builtin.assert:
        that: endpoint_failover_mail_to | egi.secrets.mail_addresses | reject('match', '[A-Za-z0-9][A-Za-z0-9@%+=/._-]*$') | length == 0
        fail_msg: >-
          endpoint_failover_mail_to is {{ endpoint_failover_mail_to | to_json }}, which cron refuses. Separate the addresses with commas,
          and use only letters, digits and @%+=/._- in them. Nothing was changed.
        quiet: true

    - name: Check that the CA files can be read
      ansible.builtin.assert:
        that: __endpoint_failover_ca_files | map(attribute='content') | join | length > 0
        quiet: true
      run_once: true

    # A controller that is a node can resolve its own name to 127.0.1.1.
    - name: Check that no site has a loopback address
      ansible.builtin.assert:
        that: __endpoint_failover_on_loopback | length == 0
        fail_msg: >-
          endpoint_address of {{ __endpoint_failover_on_loopback | join(', ') }} is a loopback address, which the checkers would write to
          DNS. Set it to the address that users connect to. Nothing was changed.
        quiet: true
      vars:
        __endpoint_failover_on_loopback: >-
          {{ __endpoint_failover_members | selectattr('endpoint_address', 'match', '127[.]') | map(attribute='inventory_hostname') }}
      run_once: true

    # The records on servers of the group dns are corrected by the role dns_server.
    - name: Validate the settings of the checker, and the records in DNS
      egi.secrets.validate:
        what: "{{ ['checker.settings'] + ([] if groups['dns'] | default([]) else ['checker.records']) }}"
        note: >-
          These settings come from endpoint_names, site_name, endpoint_failover_dns_servers, endpoint_failover_check and the other
          variables endpoint_failover_*. The checkers were not changed.
      run_once: true

    - name: Check that the host is supported, or continue without it if it is down
      ansible.builtin.import_role:
        name: reachability
        tasks_from: check-host
