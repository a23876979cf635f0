- name: Install the exporters
  egi.secrets.packages:
    names: "{{ ['prometheus-node-exporter'] + (['mtail', 'curl'] if __monitoring_is_node else []) }}"
  register: __monitoring_apt

# Before the exporter has anything to show.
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

# A handler would be lost if the run is interrupted after it has written the files.
- name: Find services whose files have changed since their start
  ansible.builtin.shell:
    cmd: |
      {% for unit, files in __monitoring_service_files.items() %}
      started=$(systemctl show --timestamp=us+utc --property=ExecMainStartTimestamp --value {{ unit }})
      newer=$(find {{ files | join(' ') }} -newermt "$started") || exit
      [ -z "$newer" ] || echo {{ unit }}
      {% endfor %}
  register: __monitoring_outdated
  changed_when: false

- name: Start the exporters, or restart those with changed files
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    enabled: true
    state: "{{ 'restarted' if item in __monitoring_outdated.stdout_lines else 'started' }}"
    daemon_reload: "{{ item in __monitoring_outdated.stdout_lines }}"
  loop: "{{ __monitoring_service_files | list }}"
  when: not ansible_check_mode
