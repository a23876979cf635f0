# Installs team-watch on each node. The role vault_config writes the teams' mounts, auth roles and policies.
- name: Validate the teams
  egi.secrets.validate:
    what: [teams.declaration]
  run_once: true
  register: __team_secrets_valid

- name: Look up the audit files
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: declare-audit

- name: Check that the node has an audit file
  egi.secrets.validate:
    what: [teams.audit_file]

- name: Check that the host is supported
  egi.secrets.platform:

- name: Install the program, its settings and its units
  ansible.builtin.include_role:
    name: host_program
    public: true
  vars:
    __host_program_spec: "{{ __team_secrets_program }}"
    __host_program_files:
      - { path: "{{ __team_secrets_state_dir }}", state: directory, owner: "{{ __team_secrets_user }}", mode: "0700" }
      - { path: "{{ __team_secrets_metrics_dir | dirname }}", state: directory }
      - { path: "{{ __team_secrets_metrics_dir }}", state: directory, owner: "{{ __team_secrets_user }}" }
      - { path: "{{ __team_secrets_config_dir }}", state: directory }
      - { path: "{{ __team_secrets_config_dir }}/settings.json", content: "{{ lookup('ansible.builtin.template', 'settings.json.j2') }}" }
      - path: "{{ __team_secrets_config_dir }}/ca.crt"
        content: "{{ lookup('egi.secrets.pem', vault_cluster_ca_file, variable='vault_cluster_ca_file') }}"

- name: Create the node's credentials
  ansible.builtin.include_role:
    name: host_program
    tasks_from: login
  vars:
    __host_program_spec: "{{ __team_secrets_program }}"

# team-watch reports only the changes of permissions that happen after its first run.
- name: Start the timer, and run team-watch for the first time
  egi.secrets.units:
    units: [{ name: team-watch.timer, run: once }]
  when: __host_program_has_login
