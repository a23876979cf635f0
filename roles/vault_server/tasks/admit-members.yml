# Updates only the firewall, on a member that has left the group vault and still votes. The caller delegates these tasks.
- name: Write the firewall rules
  egi.secrets.host_files:
    files:
      - path: "{{ __vault_server_firewall_file }}"
        content: "{{ lookup('ansible.builtin.template', 'firewall.nft.j2') }}"
        validate: [[nft, --check, --file, "%s"]]

- name: Allow the new members on the cluster port
  egi.secrets.nft_table:
    name: "{{ __vault_server_profile.firewall_table }}"
    definition: "{{ lookup('ansible.builtin.template', 'peers.nft.j2') }}"
