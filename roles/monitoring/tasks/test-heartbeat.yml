# site.yml leaves this to deploy/parts/verify.yml, when everything that the heartbeat checks is installed.
- name: Test the heartbeat
  when: not ansible_check_mode
  block:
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
