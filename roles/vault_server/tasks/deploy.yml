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

- name: Enable or disable automatic certificate renewal
  ansible.builtin.include_role:
    name: node_certificate
  when: __vault_server_deployment.configure_renewal

- name: Start the server, unless it runs and nothing has changed
  ansible.builtin.include_tasks: ensure-running.yml
  when: __vault_server_deployment.start or __vault_server_changed

- name: Reload the certificate
  ansible.builtin.include_tasks: reload-certificate.yml
  when: __vault_server_deployment.reload_certificate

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
