# Changes nothing on any host, and works on a bare one.
- name: Check the controller's packages
  egi.secrets.requirements:
  run_once: true

- name: Validate the members and their TLS files
  ansible.builtin.import_tasks: check-tls.yml

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host

- name: Download and verify the release
  ansible.builtin.import_tasks: download-release.yml
  vars:
    __vault_server_first_installation: "{{ not vault_cluster_bundle_file | default('/') is exists }}"  # the first ceremony writes it

- name: Check for other servers, the architecture, and the additional server options
  ansible.builtin.import_tasks: check-identity.yml
  vars:
    __vault_server_host_checks: [installation.identity, installation.architecture, server.options]

- name: Check the connections
  ansible.builtin.import_tasks: check-connections.yml

- name: Check how the nodes renew their certificates
  ansible.builtin.include_role:
    name: node_certificate
    tasks_from: preflight
  when: __vault_server_some_own_pairs
