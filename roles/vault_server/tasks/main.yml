# Starts a stopped server, unless it would have to wait for an unsealed node to join. Never restarts a running one.
# The checks that `validate` names are in plugins/plugin_utils/adapters/validation/.
- name: Check the inventory, the host and the release
  ansible.builtin.include_tasks: preflight.yml
  when: not __vault_server_preflight_done | default(false)  # site.yml runs it before it takes the lock

- name: Read the state of the node, and compare the members with the inventory
  ansible.builtin.import_tasks: check-members.yml

- name: Check the ports, the settings, the release and the CA
  egi.secrets.validate:
    what: [server.settings, server.new_host, server.build, server.ca, server.certificate]
  register: __vault_server_settings
  any_errors_fatal: true

# A new host, or one that has lost its release, starts with vault_version, and upgrade_cluster would not test it afterwards.
# The others keep their release until upgrade_cluster. A faulty release must not stop a restore or a recovery of the quorum.
- name: Test a release that no member runs yet
  ansible.builtin.include_role:
    name: vault_config
    tasks_from: try-release
  vars:
    __vault_config_try_before: installation
  when:
    - __vault_server_decided.new_host and not __vault_server_restoring | default(false)
    - vault_version not in __vault_server_releases_in_use

- name: Install the release
  ansible.builtin.import_tasks: install.yml

- name: Write the configuration, units and TLS files
  ansible.builtin.import_tasks: configure.yml

# This table takes effect at once. The file from configure.yml loads it at boot.
- name: Allow only members on the cluster port
  egi.secrets.nft_table:
    name: "{{ __vault_server_profile.firewall_table }}"
    definition: "{{ lookup('ansible.builtin.template', 'peers.nft.j2') }}"
  register: __vault_server_firewall

# Only now, so that the other nodes have got their files.
- name: Check that no member has an empty disk
  ansible.builtin.include_tasks: refuse-empty-disk.yml
  when: vault_server_state.has_raft_data is false or __vault_server_raft_members.without_data | length > 0

- name: Start the server, set up or reload its certificate, and report a pending restart
  ansible.builtin.include_tasks: activate.yml
  when: __vault_server_decided.activate or __vault_server_changed or __vault_server_unit_missing
