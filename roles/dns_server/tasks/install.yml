- name: Create the directory for drop-ins of the unit
  ansible.builtin.file:
    path: /etc/systemd/system/named.service.d
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Harden the unit before its first start
  ansible.builtin.template:
    src: hardening.conf.j2
    dest: /etc/systemd/system/named.service.d/hardening.conf
    owner: root
    group: root
    mode: "0644"

# A host that has its packages can be repaired while no Debian mirror can be reached.
- name: List the installed packages
  ansible.builtin.package_facts:
  failed_when: false  # it needs python3-apt, which the next task installs too

- name: Install missing packages
  ansible.builtin.apt:
    name: "{{ __dns_server_packages }}"
    update_cache: true  # always: a new host can have recent but empty package lists
    install_recommends: false
  when: not __dns_server_installed

- name: Create the TSIG key for this role's own updates
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - umask 077 && head -c 32 /dev/urandom | base64 -w 0 > "$0.part" && mv "$0.part" "$0"
      - /etc/bind/operator.key
    creates: /etc/bind/operator.key
  register: __dns_server_new_key
  when: __dns_server_is_primary

- name: Read that key
  ansible.builtin.slurp:
    src: /etc/bind/operator.key
  register: __dns_server_key_file
  no_log: "{{ hide_secrets }}"
  when: __dns_server_is_primary and not (ansible_check_mode and __dns_server_new_key is changed)
