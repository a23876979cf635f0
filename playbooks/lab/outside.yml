# Installs the external services of the Dynamic DNS for users on the lab's Check-in host: pebble as an ACME CA, and a WebDAV server for the
# dumps. Both use the host's certificate from checkin.yml. The scenario `acme` uses the CA too, with its own settings.
---
- name: Install an ACME CA and storage for database dumps
  hosts: "{{ lab_outside_hosts | default('checkin' if groups['user_dns'] | length > 0 else 'all:!all') }}"
  strategy: linear
  become: true
  gather_facts: false
  vars:
    lab_pebble:
      listenAddress: 0.0.0.0:14000
      managementListenAddress: 0.0.0.0:15000  # /roots/0 is its root certificate, which is new after each start
      certificate: /etc/checkin/tls/server.crt
      privateKey: /etc/checkin/tls/server.key
      httpPort: 80
      tlsPort: 443
      externalAccountMACKeys: { user-dns: "{{ lab_user_acme_key }}" }
    lab_unit: |
      [Service]
      User=checkin
      StateDirectory=outside
      EnvironmentFile=/etc/checkin/outside.env
      ExecStart=%s
      Restart=on-failure
      [Install]
      WantedBy=multi-user.target
  tasks:
    - name: Install pebble and rclone
      ansible.builtin.apt:
        name: [pebble, rclone]
        update_cache: true
        install_recommends: false

    - name: Write the settings and units of pebble and rclone
      egi.secrets.host_files:
        files:
          - path: /etc/checkin/pebble.json
            secret_content: "{{ {'pebble': lab_pebble | combine(lab_pebble_settings | default({}))} | to_json }}"
            group: checkin
            mode: "0640"
          - path: /etc/checkin/outside.env
            secret_content: |
              PEBBLE_VA_NOSLEEP=1
              PEBBLE_WFE_NONCEREJECT=0
              RCLONE_USER=dumps
              RCLONE_PASS={{ lab_user_dumps_password }}
            mode: "0600"
          - path: /etc/systemd/system/lab-ca.service
            content: >-
              {{ lab_unit % ('pebble -config /etc/checkin/pebble.json '
                             ~ lab_pebble_options | default('-dnsserver %s:53' % hostvars['ns-ifca'].lab_ip)) }}
          - path: /etc/systemd/system/lab-store.service
            content: >-
              {{ lab_unit % ('rclone serve webdav /var/lib/outside --addr :8443 --dir-cache-time 1s --cert %s --key %s'
                             % (lab_pebble.certificate, lab_pebble.privateKey)) }}
      register: lab_outside_written

    - name: Start pebble and rclone
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        enabled: true
        state: "{{ 'restarted' if lab_outside_written is changed else 'started' }}"
        daemon_reload: true
      loop: [lab-ca.service, lab-store.service]
