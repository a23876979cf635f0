- name: Install the exporters
  ansible.builtin.apt:
    name: "{{ ['prometheus-node-exporter'] + (['mtail', 'curl'] if __monitoring_is_node else []) }}"
    install_recommends: false
    update_cache: true  # a new host can have recent but empty package lists
  register: __monitoring_apt
  # Check mode does not update the package lists.
  changed_when: __monitoring_apt is changed or 'No package matching' in __monitoring_apt.msg | default('')
  failed_when: __monitoring_apt is failed and not (ansible_check_mode and __monitoring_apt is changed)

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
  ansible.builtin.template:
    src: node-exporter.default.j2
    dest: /etc/default/prometheus-node-exporter
    owner: root
    group: root
    mode: "0644"

- name: Install the services that read the server, its audit log and the node
  ansible.builtin.include_tasks: node.yml
  when: __monitoring_is_node

# A handler would be lost if the run is interrupted after it has written the files.
- name: Find files that have changed since their service started
  ansible.builtin.shell: >-
    find {{ item.value | join(' ') }}
    -newermt "$(systemctl show --timestamp=us+utc --property=ExecMainStartTimestamp --value {{ item.key }})"
  loop: "{{ __monitoring_service_files | dict2items }}"
  loop_control: { label: "{{ item.key }}" }
  register: __monitoring_newer
  changed_when: false

- name: Start the exporters, or restart those with changed files
  ansible.builtin.systemd_service:
    name: "{{ item.item.key }}"
    enabled: true
    state: "{{ 'restarted' if item.stdout else 'started' }}"
    daemon_reload: "{{ item.stdout | length > 0 }}"
  loop: "{{ __monitoring_newer.results }}"
  loop_control: { label: "{{ item.item.key }}" }
  when: not ansible_check_mode
