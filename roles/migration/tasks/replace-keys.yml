- name: Unseal the copy, revoke the old root tokens, and replace the unseal keys with PGP-encrypted shares
  egi.secrets.replace_old_keys:
    node_snapshot: "{{ __migration_dir }}/last.snap"
    socket: "{{ __migration_profile.paths.socket }}"
    cluster_name: "{{ vault_cluster_name }}"
    root_token_operator: "{{ vault_cluster_root_token_operator }}"
    target: "{{ __migration_target }}"
    audit: "{{ [] if __migration_profile.audit_in_configuration else vault_server_declared_audit_devices }}"
  delegate_to: "{{ __migration_first }}"
  run_once: true
  register: migration_converted

- name: Start the other nodes
  ansible.builtin.systemd_service:
    name: "{{ __migration_profile.unit }}"
    state: started
    enabled: true
  when: inventory_hostname != __migration_first

# The runs of other operators wait for this file.
- name: Write the unseal bundle to each node
  egi.secrets.host_files:
    files:
      - {path: "{{ __migration_bundle }}", content: "{{ migration_converted.bundle }}", mode: "0600"}

- name: Submit your shares, and wait for those of the other operators
  egi.secrets.unseal_copy:
    bundle: "{{ migration_converted.bundle }}"
    wait: "{{ migration_wait | egi.secrets.integer }}"
  run_once: true
