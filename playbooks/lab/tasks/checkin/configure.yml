- name: Create the provider's user
  ansible.builtin.user:
    name: checkin
    system: true
    home: /var/lib/checkin
    create_home: false
    shell: /usr/sbin/nologin

- name: Write the provider's program and configuration
  vars:
    checkin_program_files:
      - {path: /opt/checkin, state: directory}
      - {path: /opt/checkin/server, state: directory}
      - {path: /opt/checkin/runtime, state: link, target: "{{ checkin_runtime_dir | basename }}"}
      - {path: /opt/checkin/node_modules, state: link, target: runtime/node_modules}  # Node.js searches imports there
      - path: /opt/checkin/server/claims.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/claims.mjs') }}"
      - path: /opt/checkin/server/configuration.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/configuration.mjs') }}"
      - path: /opt/checkin/server/empty-secret.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/empty-secret.mjs') }}"
      - path: /opt/checkin/server/interaction.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/interaction.mjs') }}"
      - path: /opt/checkin/server/keys.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/keys.mjs') }}"
      - path: /opt/checkin/server/like-keycloak.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/like-keycloak.mjs') }}"
      - path: /opt/checkin/server/pages.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/pages.mjs') }}"
      - path: /opt/checkin/server/server.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/server.mjs') }}"
      - path: /opt/checkin/server/settings.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/settings.mjs') }}"
      - path: /opt/checkin/server/sign.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/sign.mjs') }}"
      - path: /opt/checkin/server/store.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/store.mjs') }}"
      - path: /opt/checkin/server/userinfo.mjs
        content: "{{ lookup('ansible.builtin.file', 'checkin/server/userinfo.mjs') }}"
      - path: /etc/systemd/system/checkin.service
        content: "{{ lookup('ansible.builtin.template', 'checkin.service.j2') }}"
      - path: /usr/local/bin/checkin-rotate-keys
        content: "{{ lookup('ansible.builtin.file', 'checkin/rotate-keys') }}"
        mode: "0755"
      - path: /usr/local/bin/checkin-sign
        content: "{{ lookup('ansible.builtin.file', 'checkin/sign') }}"
        mode: "0755"
    checkin_settings_files:
      - {path: /etc/checkin, state: directory}
      - {path: /etc/checkin/tls, state: directory}
      - path: /etc/checkin/settings.json
        secret_content: "{{ lookup('ansible.builtin.template', 'checkin-settings.json.j2') }}"
        group: checkin
        mode: "0640"
      - path: /etc/checkin/tls/server.crt
        content: "{{ lookup('ansible.builtin.file', lab_state_dir ~ '/tls/' ~ inventory_hostname ~ '.crt') }}"
      - path: /etc/checkin/tls/server.key
        secret_content: "{{ lookup('ansible.builtin.file', lab_state_dir ~ '/tls/' ~ inventory_hostname ~ '.key') }}"
        group: checkin
        mode: "0640"
    checkin_account_files:
      # Not part of the stamp, because the provider reads this file for each request.
      - path: /etc/checkin/people.json
        secret_content: "{{ (checkin_credentials.stdout | from_json).people | to_nice_json }}"
        group: checkin
        mode: "0640"
      - path: /etc/checkin/stamp
        content: "{{ [checkin_program_files, checkin_settings_files] | to_json | hash('sha256') }}"
  block:
    - name: Write the provider's program and unit
      egi.secrets.host_files:
        files: "{{ checkin_program_files }}"

    - name: Write the provider's settings, accounts and certificate
      egi.secrets.host_files:
        files: "{{ checkin_settings_files + checkin_account_files }}"
      no_log: "{{ hide_secrets }}"
