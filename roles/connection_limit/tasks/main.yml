- name: Install nftables
  egi.secrets.packages:
    names: [nftables]

- name: Write the firewall table and the unit that loads it
  egi.secrets.host_files:
    files:
      - path: "/etc/{{ connection_limit_service }}-connections.nft"
        content: "{{ lookup('ansible.builtin.template', 'limit.nft.j2') }}"
        validate: [[nft, --check, --file, "%s"]]
      - path: "/etc/systemd/system/{{ connection_limit_service }}-connections.service"
        content: "{{ lookup('ansible.builtin.template', 'limit.service.j2') }}"

# Reloads in each run, because somebody may have flushed the table, or an interrupted run may have written the files only.
- name: Enable and load the firewall table
  egi.secrets.units:
    units: [{ name: "{{ connection_limit_service }}-connections.service", state: reloaded }]
