---
- name: Read the state of the nodes and their copies of the unseal bundle
  egi.secrets.member_state:
    socket: "{{ __vault_config_profile.paths.socket }}"
    bundle: "{{ __vault_config_profile.paths.config_dir }}/unseal-bundle.json"
    expected: "{{ groups['vault'] | map('extract', hostvars, 'vault_node_id') | sort }}"
    timeout: 0
  register: vault_config_member

# A run that --limit restricts to a standby does not need a login.
- name: Ask the API whether a node outside this run is active
  egi.secrets.find_active_node:
  run_once: true
  register: __vault_config_asked
  when:
    - not __vault_config_seen_available
    - groups['vault'] is not subset(ansible_play_hosts)
    - ansible_play_hosts_all is not subset(ansible_play_hosts) or lookup('egi.secrets.has_login')

- name: Check that the cluster can be configured, and that there is a login
  egi.secrets.validate:
    what: [configuration.ready]
  run_once: true
  register: __vault_config_cluster

- name: Configure auth methods, policies, mounts and quotas through the API
  ansible.builtin.include_tasks: configure.yml
  when: __vault_config_cluster.ready
