- name: Create the TSIG key for this role's own updates
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - umask 077 && head -c 32 /dev/urandom | base64 -w 0 > "$0.part" && mv "$0.part" "$0"
      - /etc/bind/operator.key
    creates: /etc/bind/operator.key
  register: __dns_server_new_key

- name: Read the new TSIG key
  ansible.builtin.slurp:
    src: /etc/bind/operator.key
    armor: false
  register: __dns_server_key_file
  no_log: "{{ hide_secrets }}"
  when: not (ansible_check_mode and __dns_server_new_key is changed)
