# For remove_part. The records stay in DNS, and PostgreSQL keeps running.
- name: Delete the database, and the copies that restores have kept
  ansible.builtin.command:
    argv: [runuser, -u, postgres, --, psql, --set, ON_ERROR_STOP=1]
    stdin: SELECT format('DROP DATABASE %I (FORCE)', datname) FROM pg_database WHERE datname ~ '^dyndns(_before_[0-9_]+)?$' \gexec
    chdir: /
    removes: /var/lib/dyndns
  when: __host_program_wipe

- name: Remove the app, its jobs and its firewall table
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec:
      user: { name: dyndns }
      services: [nginx.service]
      units: "{{ __user_dns_jobs | product(['.timer', '.service']) | map('join') + ['dyndns.service', 'dyndns-connections.service'] }}"
      firewall: dyndns_connections
      paths:
        - /etc/dyndns-connections.nft
        - /etc/dyndns/settings.json
        - /etc/dyndns/rclone.conf
        - /etc/systemd/system/nginx.service.d/dyndns.conf
        - /usr/local/sbin/user-dns
        - /usr/local/sbin/user-dns-dump
        - /usr/local/sbin/user-dns-restore
        - /usr/local/sbin/user-dns-status
        - /usr/local/lib/dyndns
        - /opt/dyndns
        - /var/lib/secrets-metrics/user-dns
        - "{{ __user_dns_trusted }}"
      data: [/etc/dyndns, /var/backups/dyndns, /var/lib/dyndns]
      marker: /var/lib/dyndns  # the DynDNS server of the generic names has most of the other paths too

- name: Update the host's list of CAs
  ansible.builtin.command:
    cmd: update-ca-certificates --fresh
    removes: /usr/sbin/update-ca-certificates
  changed_when: false  # the task before shows the change
