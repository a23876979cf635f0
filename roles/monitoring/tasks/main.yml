- name: Install the exporters
  egi.secrets.packages:
    names: "{{ ['prometheus-node-exporter'] + (['mtail', 'curl'] if __monitoring_is_node else []) }}"
  register: __monitoring_apt

# Restrict access before the exporter publishes any metrics.
- name: Let only the monitoring hosts connect to the exporter
  ansible.builtin.import_role:
    name: connection_limit
  vars:
    connection_limit_service: metrics
    connection_limit_port: 9100
    connection_limit_exempt: "{{ ['127.0.0.1'] + monitoring_clients }}"
    connection_limit_connections: 0
  when: not (ansible_check_mode and __monitoring_apt is changed)

- name: Write the settings of the exporter
  egi.secrets.host_files:
    files:
      - path: /etc/default/prometheus-node-exporter
        content: "{{ lookup('ansible.builtin.template', 'node-exporter.default.j2') }}"

- name: Read the settings of the server
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: declare-check
  when: __monitoring_is_node

- name: Install the node's health check, the services, and the metrics directories
  ansible.builtin.include_role:
    name: host_program
  vars:
    __host_program_spec: "{{ __monitoring_program }}"
    __host_program_files:
      - { path: /var/lib/secrets-metrics, state: directory }  # one subdirectory for each service that writes metrics
      - { path: /var/lib/secrets-metrics/server, state: directory }
      - { path: /var/lib/secrets-metrics/node, state: directory }
      - path: "{{ __monitoring_library }}/settings.json"
        content: "{{ lookup('ansible.builtin.template', 'settings.json.j2', template_vars={'with_urls': false}) }}"
      - { path: "{{ __monitoring_library }}/repeat", content: "{{ lookup('ansible.builtin.file', 'repeat', rstrip=false) }}", mode: "0755" }
      - path: /etc/mtail/audit.mtail  # counts entries of the audit log
        content: "{{ lookup('ansible.builtin.file', 'audit.mtail', rstrip=false) }}"
      - path: /etc/default/mtail
        content: "{{ lookup('ansible.builtin.template', 'mtail.default.j2') }}"
      - { path: /etc/systemd/system/mtail.service.d, state: directory }
      - path: /etc/systemd/system/mtail.service.d/secrets-sandbox.conf
        content: "{{ lookup('ansible.builtin.template', 'mtail-sandbox.conf.j2') }}"
      - path: /etc/default/secrets-metrics
        content: "{{ lookup('ansible.builtin.template', 'secrets-metrics.default.j2') }}"
      - path: /usr/local/sbin/secrets-metrics
        content: "{{ lookup('ansible.builtin.file', 'secrets-metrics', rstrip=false) }}"
        mode: "0755"
  when: __monitoring_is_node

- name: Start the exporters, or restart those with changed files
  egi.secrets.units:
    units: "{{ __monitoring_service_files | dict2items(key_name='name', value_name='files') }}"
