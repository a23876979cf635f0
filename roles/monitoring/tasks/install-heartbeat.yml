- name: Read the settings of the server
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: declare-check

- name: Install the heartbeat
  ansible.builtin.include_role:
    name: host_program
  vars:
    __host_program_spec: "{{ __monitoring_heartbeat_program }}"
    __host_program_files:
      - { path: /var/lib/secrets-heartbeat, state: directory, mode: "0700" }
      - { path: /etc/secrets-heartbeat, state: directory, mode: "0700" }
      - path: /etc/secrets-heartbeat/settings.json
        secret_content: "{{ lookup('ansible.builtin.template', 'settings.json.j2', template_vars={'with_urls': true}) }}"
        mode: "0600"

- name: Start the timer of the heartbeat
  egi.secrets.units:
    units: [{ name: secrets-heartbeat.timer }]
