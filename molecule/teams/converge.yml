---
- name: Make the team's hosts the computers of its members too
  hosts: team_hosts
  gather_facts: false
  become: true
  tasks:
    - name: Copy the command bao
      ansible.builtin.copy:
        src: "{{ vault_cache_dir }}/openbao/bao"
        dest: /usr/local/bin/bao
        mode: "0755"

    - name: Write a service that reads its TLS key at each reload
      ansible.builtin.copy:
        content: |
          [Service]
          User=www-data
          RuntimeDirectory=scenario-web
          ExecStart=sleep infinity
          ExecReload=install -m 600 /etc/team-host/tls/web/certificate.pem /etc/team-host/tls/web/key.pem /run/scenario-web/
        dest: /etc/systemd/system/scenario-web.service
        mode: "0644"

    - name: Start that service
      ansible.builtin.systemd_service:
        name: scenario-web
        state: started
        daemon_reload: true
