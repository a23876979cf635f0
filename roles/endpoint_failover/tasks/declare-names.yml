# Gives the generic names, their DNS servers and their DynDNS server to other roles. Contacts no host.
- name: Set the settings of the generic names
  ansible.builtin.set_fact:
    endpoint_failover_declared:
      settings: "{{ __endpoint_failover_settings if __endpoint_failover_enabled else {} }}"
      dyndns_ca: "{{ __endpoint_failover_ca_files[1].content }}"
  run_once: true
