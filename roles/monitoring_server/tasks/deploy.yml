- name: Install Prometheus, Alertmanager and the blackbox exporter
  egi.secrets.packages:
    names: [prometheus, prometheus-alertmanager, prometheus-blackbox-exporter, time-daemon]
  register: __monitoring_server_packages

- name: Continue in check mode only if the packages are installed
  ansible.builtin.meta: end_role
  when: ansible_check_mode and __monitoring_server_packages is changed

- name: Write the services' options, the CA certificate, the alert rules and the status page
  egi.secrets.host_files:
    files:
      - path: /etc/default/prometheus
        content: >
          ARGS="--web.listen-address={{ monitoring_server_address | egi.secrets.with_port(9090) }}
          --storage.tsdb.retention.time={{ monitoring_server_retention | egi.secrets.duration_text }}
          --web.console.templates=/etc/prometheus/consoles --web.console.libraries=/etc/prometheus/console_libraries"
      - path: /etc/default/prometheus-alertmanager
        content: |
          ARGS="--web.listen-address={{ monitoring_server_address | egi.secrets.with_port(9093) }} --cluster.listen-address="
      - path: /etc/default/prometheus-blackbox-exporter
        content: |
          ARGS="--config.file=/etc/prometheus/blackbox.yml --web.listen-address=127.0.0.1:9115"
      - path: /etc/prometheus/ca.crt
        content: "{{ __monitoring_server_ca }}"
      - path: /etc/prometheus/secrets-alerts.yml
        content: "{{ lookup('ansible.builtin.file', monitoring_server_rules_file, rstrip=false) }}"
        validate: [[promtool, check, rules, "%s"]]
      - path: /etc/prometheus/secrets-heartbeat.yml
        content: "{{ lookup('ansible.builtin.file', 'heartbeat.yml', rstrip=false) }}"
      - path: /etc/prometheus/consoles/index.html
        content: "{{ lookup('ansible.builtin.file', role_path | dirname | dirname ~ '/files/dashboards/status.html', rstrip=false) }}"

# These files refer to the files above, which must already exist for the validation.
- name: Write the configuration of the blackbox exporter, Prometheus and Alertmanager
  egi.secrets.host_files:
    files:
      - "{{ __monitoring_server_blackbox_file }}"
      - path: /etc/prometheus/prometheus.yml
        content: "{{ lookup('ansible.builtin.template', 'prometheus.yml.j2') }}"
        validate: [[promtool, check, config, --syntax-only, "%s"]]
      - path: /etc/prometheus/alertmanager.yml
        secret_content: "{{ lookup('ansible.builtin.template', 'alertmanager.yml.j2') }}"  # the URL of a webhook can contain a token
        group: prometheus
        mode: "0640"
        validate: [[amtool, check-config, "%s"]]

- name: Start the services, or restart those with changed files
  egi.secrets.units:
    units: "{{ __monitoring_server_service_files | dict2items(key_name='name', value_name='files') }}"

- name: Wait until Prometheus responds
  ansible.builtin.uri:
    url: "http://{{ monitoring_server_address | egi.secrets.with_port(9090) }}/-/ready"
  until: _task.result is succeeded
  retries: 60
  delay: 2
  when: not ansible_check_mode
