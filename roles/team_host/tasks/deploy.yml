- name: Check that the host is supported
  egi.secrets.platform:

- name: Install the program, its settings and its units
  ansible.builtin.include_role:
    name: host_program
    public: true
  vars:
    __host_program_spec: "{{ __team_host_program }}"
    __host_program_files:
      - { path: "{{ __team_host_state_dir }}", state: directory, mode: "0700" }
      - { path: "{{ __team_host_config_dir }}", state: directory }
      - { path: "{{ __team_host_config_dir }}/tls", state: directory }
      - { path: "{{ __team_host_config_dir }}/settings.json", content: "{{ __team_host_settings | to_nice_json }}" }
      - path: "{{ __team_host_config_dir }}/ca.crt"
        state: "{{ 'file' if team_host_ca_file else 'absent' }}"
        content: "{{ lookup('egi.secrets.pem', team_host_ca_file, variable='team_host_ca_file') if team_host_ca_file else '' }}"
      # For jobs on this host that sign, or encrypt backups.
      - path: /usr/local/bin/team-secrets
        content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../files/teams/team-secrets', rstrip=false) }}"
        mode: "0755"
      - { path: /usr/local/bin/team-gpg, state: link, target: team-secrets }

- name: Create the host's credentials
  ansible.builtin.include_role:
    name: host_program
    tasks_from: login
  vars:
    __host_program_spec: "{{ __team_host_program }}"

- name: Run the tasks that need the host's credentials
  when: __host_program_has_login and not ansible_check_mode
  block:
    - name: Start the timer
      egi.secrets.units:
        units: [{ name: team-host.timer }]

    - name: Rotate the root password and install TLS keys, if that is due
      ansible.builtin.command: /usr/local/sbin/team-host run --json
      register: __team_host_run
      changed_when: (__team_host_run.stdout | default('{}', true) | from_json).changes | default([]) | length > 0

    - name: Report a locked root account, keys that others could read, and certificates that are not valid yet
      ansible.builtin.debug:
        msg: "{{ inventory_hostname }}: {{ __team_host_warnings | join(' ') }}"
      when: __team_host_warnings | length > 0
      vars:
        __team_host_warnings: "{{ (__team_host_run.stdout | from_json).warnings }}"
