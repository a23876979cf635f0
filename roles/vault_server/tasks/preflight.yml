# Changes nothing on any host, and works on a bare one.
- name: Check the controller's packages
  egi.secrets.requirements:
  run_once: true

- name: Validate the members and their TLS files
  ansible.builtin.import_tasks: check-tls.yml

- name: Validate the additional server options
  egi.secrets.validate:
    what: [server.options]
  any_errors_fatal: true
  when: vault_server_options != {} or vault_server_listener_options != {}

- name: Check the host
  ansible.builtin.import_tasks: check-host.yml

- name: Check the connections
  ansible.builtin.import_tasks: check-connections.yml

- name: Check how the nodes renew their certificates
  ansible.builtin.include_role:
    name: node_certificate
    tasks_from: preflight
  when: __vault_server_some_own_pairs

- name: Download and verify the release
  ansible.builtin.import_tasks: download-release.yml
  vars:
    __vault_server_first_installation: "{{ not vault_cluster_bundle_file | default('/') is exists }}"  # the first ceremony writes it

- name: Fail if the release does not match the host's architecture
  ansible.builtin.assert:
    that: ansible_facts.egi_secrets_architecture == vault_server_release.architecture or not vault_server_release.architecture
    fail_msg: >-
      {{ inventory_hostname }} has the architecture {{ ansible_facts.egi_secrets_architecture }}, but the release from
      vault_server_source '{{ vault_server_source }}' is for {{ vault_server_release.architecture }}. All nodes need the architecture of the
      release. The source pypi supports x86_64; for another one, use the source upstream with vault_server_upstream_architecture.
      Nothing was changed.
    quiet: true
  any_errors_fatal: true
