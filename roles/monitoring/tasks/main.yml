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

- name: Install the services that read the server, its audit log and the node
  ansible.builtin.include_tasks: node.yml
  when: __monitoring_is_node

- name: Start the exporters, or restart those with changed files
  egi.secrets.units:
    units: "{{ __monitoring_service_files | dict2items(key_name='name', value_name='files') }}"
