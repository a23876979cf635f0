# Starts a stopped server, unless it would have to wait for an unsealed node to join. Never restarts a running one.
- name: Read the state of the node, and compare the members with the inventory
  ansible.builtin.import_tasks: check-members.yml

- name: Check the ports, and the changes of settings
  ansible.builtin.import_tasks: check-settings.yml

# A new host, or one that has lost its release, starts with vault_version. The others keep their release until upgrade_cluster.
- name: Check the release with which a new host starts
  ansible.builtin.include_tasks: check-release.yml
  when: __vault_server_decided.new_host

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

- name: Check that the disk of a member is not empty
  ansible.builtin.import_tasks: refuse-empty-disk.yml

- name: Start the server, set up or reload its certificate, and report a pending restart
  ansible.builtin.include_tasks: activate.yml
  when: __vault_server_decided.activate or __vault_server_changed or __vault_server_unit_missing
