# Starts a stopped server. Never restarts a running one.
- name: Read the state of the node, and compare the members with the inventory
  ansible.builtin.import_tasks: check-members.yml

- name: Check the ports, and the changes of settings
  ansible.builtin.import_tasks: check-settings.yml

# The check of the release needs the other members, and a later run does not repeat it once a release is installed.
- name: Check that --limit excludes no member if a host is new
  ansible.builtin.import_tasks: refuse-limit-with-empty-disk.yml
  when: ansible_limit is defined and vault_server_state.versions.current is none

# A new host, or one that has lost its release, starts with vault_version. The others keep their release until upgrade_cluster.
- name: Check that a new host can join with this release
  egi.secrets.validate:
    what: versions
    note: Nothing was changed.
  any_errors_fatal: true
  when: vault_server_state.versions.current is none or __vault_server_kept_releases | length == 0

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

# A node that switches back to certificate files keeps its renewal timer until egi.secrets.operate.rotate_tls installs them.
- name: Enable or disable automatic certificate renewal
  ansible.builtin.include_role:
    name: node_certificate
  when:
    - __vault_server_some_own_pairs or vault_server_state.tls.renewal is not none
    - not (__vault_server_timer_installed and __vault_server_pair_deferred)

- name: Copy the record of the last quorum recovery to a new node
  ansible.builtin.copy:
    content: "{{ __vault_server_last_recovery }}"
    dest: "{{ __vault_server_recovery_record }}"
    owner: root
    group: root
    mode: "0644"
  vars:
    __vault_server_last_recovery: "{{ groups['vault'] | map('extract', hostvars) | egi.secrets.newest_recovery }}"
  when: not vault_server_state.has_raft_data and __vault_server_last_recovery | length > 0

# Otherwise the data that the node is about to receive would look like data that operators have put back.
- name: Remove the record of a restore from a node that has lost that data
  ansible.builtin.file:
    path: "{{ __vault_server_paths.config_dir }}/restore.json"
    state: absent
  when:
    - vault_server_allow_empty_disk | egi.secrets.boolean and not vault_server_state.has_raft_data
    - vault_server_state.restore_ids.left_behind | default('') | length > 0

- name: Start the server, unless it runs and nothing has changed
  ansible.builtin.include_tasks: ensure-running.yml
  when: not __vault_server_in_order

- name: Reload the certificate
  ansible.builtin.include_tasks: reload-certificate.yml
  when: vault_server_state.reload_pending | length > 0 and not __vault_server_pair_deferred

- name: Report a pending restart
  ansible.builtin.debug:
    msg: >-
      restart pending on {{ inventory_hostname }}: {{ vault_server_state.restart_pending | join('; ') }}. To restart the servers one after
      the other, run egi.secrets.operate.upgrade_cluster.
  when: vault_server_state.restart_pending | length > 0

- name: End check mode early for a host that has no server yet
  when: __vault_server_unit_missing
  block:
    - name: Report what cannot be checked
      ansible.builtin.debug:
        msg: "{{ inventory_hostname }} has no server yet. The steps after its first start cannot be checked."

    - name: End the check of this host
      ansible.builtin.meta: end_host
