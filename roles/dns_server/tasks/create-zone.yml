# Creates the zone dns_zone on the primary: from a secondary that has it, otherwise empty.
- name: Copy a missing zone from a secondary, {{ dns_zone }}
  egi.secrets.pipelined:
    module: ansible.builtin.command
    options:
      argv:
        [dig, +time=5, +tries=2, +onesoa, +noall, +answer, -k, /dev/stdin, "@{{ __dns_server_holders | first }}", "{{ dns_zone }}", AXFR]
      stdin: 'key "transfer" { algorithm hmac-sha512; secret "{{ dns_server_transfer_key }}"; };'
  register: __dns_server_transferred
  changed_when: false
  failed_when: "'SOA' not in __dns_server_transferred.stdout"
  check_mode: false
  no_log: "{{ hide_secrets }}"
  when: __dns_server_holders | length > 0

# The user bind owns the directory. Unlike `template`, this module does not follow a link that this user has put there.
- name: Write the zone file, {{ dns_zone }}
  egi.secrets.host_files:
    files:
      - path: "/var/lib/bind/{{ dns_zone }}.db"
        content: "{{ lookup('ansible.builtin.template', 'zone.j2') }}"
        owner: bind
        group: bind
        mode: "0640"
        validate: [[named-checkzone, -i, local, "{{ dns_zone }}", "%s"]]
  when: __dns_server_installed or not ansible_check_mode
