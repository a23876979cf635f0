# For remove_part.
- name: Stop Prometheus, Alertmanager and the blackbox exporter
  ansible.builtin.import_role:
    name: host_program
    tasks_from: remove
  vars:
    __host_program_spec:
      services: "{{ __monitoring_server_service_files | list | reverse }}"  # Prometheus first, or it would send alerts
      paths: [/etc/prometheus/secrets-heartbeat.yml, /etc/prometheus/alertmanager.yml]  # the latter may contain a token
      data: [/var/lib/prometheus/metrics2, /var/lib/prometheus/alertmanager, /etc/prometheus/secrets-alerts.yml]
      marker: /etc/prometheus/secrets-alerts.yml
