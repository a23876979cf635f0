- name: Harden the unit before its first start
  egi.secrets.host_files:
    files:
      - { path: /etc/egi-secrets-version, content: "{{ lookup('egi.secrets.version') }}\n" }
      - { path: /etc/systemd/system/named.service.d, state: directory }
      - path: /etc/systemd/system/named.service.d/hardening.conf
        content: "{{ lookup('ansible.builtin.template', 'hardening.conf.j2') }}"

- name: Install missing packages
  egi.secrets.packages:
    names: [bind9, bind9-dnsutils, python3-dnspython, time-daemon]
  register: __dns_server_packages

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

- name: Read this role's TSIG key
  ansible.builtin.slurp:
    src: /etc/bind/operator.key
  register: __dns_server_key_file
  no_log: "{{ hide_secrets }}"
  when: __dns_server_is_primary and not (ansible_check_mode and __dns_server_new_key is changed)
