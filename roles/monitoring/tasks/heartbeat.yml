# Lets a node call its URL of monitoring_heartbeat_urls while it sees no problem.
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

# site.yml leaves the test to deploy/parts/verify.yml, when everything that the heartbeat checks is installed.
- name: Stop here in check mode, or if the heartbeat is tested later
  ansible.builtin.meta: end_role
  when: ansible_check_mode or __monitoring_verified_later | default(false)

# If the job is already running, the first start only waits for that run, which has the old settings.
- name: Send a heartbeat, and read its report  # noqa: command-instead-of-module - a failure of the job is only a warning
  ansible.builtin.shell: |
    systemctl start secrets-heartbeat.service
    systemctl start secrets-heartbeat.service
    cat /var/lib/secrets-heartbeat/report.json
  register: __monitoring_heartbeat_report
  changed_when: false

- name: Warn if the receiver has rejected the heartbeat
  egi.secrets.show:
    msg: "{{ (__monitoring_heartbeat_report.stdout | from_json).refused | default([]) | map('regex_replace', '^', 'WARNING: ') }}"
