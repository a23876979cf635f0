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
  register: __connection_limit_files

# Reloads in each run, because an interrupted run may have written the files without loading them.
- name: Enable and load the firewall table
  ansible.builtin.systemd_service:
    name: "{{ connection_limit_service }}-connections.service"
    enabled: true
    state: reloaded
    daemon_reload: true
  changed_when: __connection_limit_files is changed
  when: not ansible_check_mode
