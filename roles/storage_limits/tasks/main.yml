- name: Write the settings and the units of the storage limits
  egi.secrets.host_files:
    files:
      - {path: "{{ __storage_limits_state_dir }}", state: directory}
      - {path: "{{ __storage_limits_state_dir }}/budgets", state: directory, owner: secrets-backup, mode: "0700"}
      - {path: "{{ __storage_limits_state_dir }}/audit-limit", state: directory, owner: "{{ __storage_limits_profile.user }}"}
      - {path: /var/lib/secrets-metrics/budgets, state: directory, owner: secrets-backup}
      - {path: /var/lib/secrets-metrics/audit-limit, state: directory, owner: "{{ __storage_limits_profile.user }}"}
      - {path: /etc/secrets-backup/limits.json, content: "{{ lookup('ansible.builtin.template', 'limits.json.j2') }}"}
      - {path: /etc/rsyslog.d, state: directory}
      - {path: "{{ __storage_limits_rsyslog_rule }}", content: "{{ lookup('ansible.builtin.template', 'rsyslog.conf.j2') }}"}
      - {path: /etc/systemd/system/secrets-budgets.timer, content: "{{ lookup('ansible.builtin.template', 'job.timer.j2') }}"}
      - {path: /etc/systemd/system/secrets-audit-limit.timer, content: "{{ lookup('ansible.builtin.template', 'job.timer.j2') }}"}
      - path: /etc/systemd/system/secrets-budgets.service
        content: "{{ lookup('ansible.builtin.template', 'secrets-budgets.service.j2') }}"
      - path: /etc/systemd/system/secrets-audit-limit.service
        content: "{{ lookup('ansible.builtin.template', 'secrets-audit-limit.service.j2') }}"

- name: Start the timers of the storage limits, and restart rsyslog if it has not loaded the audit log rule
  egi.secrets.units:
    units:
      - {name: rsyslog.service, state: current, files: ["{{ __storage_limits_rsyslog_rule }}"]}
      - {name: secrets-budgets.timer}
      - {name: secrets-audit-limit.timer}
