# For old and new hosts. The old ones may have another distribution and an older Python, so only Ansible's own modules are used.
- name: Look for nft
  ansible.builtin.stat:
    path: /usr/sbin/nft
    get_checksum: false
  register: __migration_nft

- name: Install nftables
  ansible.builtin.package:
    name: nftables
  when: not __migration_nft.stat.exists

- name: Write the firewall that blocks user access, without loading it
  ansible.builtin.template:
    src: fence.nft.j2
    dest: /etc/secrets-migration-fence.nft
    owner: root
    group: root
    mode: "0644"
    validate: /usr/sbin/nft --check --file %s

- name: Write the unit that loads the firewall
  ansible.builtin.template:
    src: fence.service.j2
    dest: /etc/systemd/system/{{ __migration_fence }}
    owner: root
    group: root
    mode: "0644"
