# Creates the zone dns_zone on the primary: from a secondary that has it, otherwise empty.
- name: Copy a missing zone from a secondary, {{ dns_zone }}
  egi.secrets.pipelined:
    module: ansible.builtin.command
    options:
      argv:
        [dig, +time=5, +tries=2, +onesoa, +noall, +answer, -k, /dev/stdin, "@{{ __dns_server_holders | first }}", "{{ dns_zone }}", AXFR]
      stdin: 'key "transfer" { algorithm hmac-sha512; secret "{{ dns_server_transfer_key | trim }}"; };'
  register: __dns_server_transferred
  changed_when: false
  failed_when: false  # the next task fails, with a message that is not hidden
  check_mode: false
  no_log: "{{ hide_secrets }}"
  when: __dns_server_holders | length > 0

- name: Check that the copy is complete, {{ dns_zone }}
  ansible.builtin.assert:
    that:
      - __dns_server_transferred.rc | default(1) == 0
      - "'SOA' in __dns_server_transferred.stdout"
      - "'; Transfer failed.' not in __dns_server_transferred.stdout_lines"
    fail_msg: >-
      The zone {{ dns_zone }} was not created on {{ inventory_hostname }}, because it could not be copied from the secondary at
      {{ __dns_server_holders | first | default('') }}. Check that BIND runs there, that its TCP port 53 is open, and that it has the same
      dns_server_transfer_key. Then run this again.
    quiet: true
  when: __dns_server_transferred is not skipped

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
