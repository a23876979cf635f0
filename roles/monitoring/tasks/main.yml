- name: Install the exporters
  ansible.builtin.apt:
    name: [prometheus-node-exporter, mtail, curl]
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

- name: Create the directories of the metrics
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: root
    group: root
    mode: "0755"
  loop: [/var/lib/secrets-metrics, /var/lib/secrets-metrics/server]  # one subdirectory for each service that writes metrics

- name: Copy the program that counts entries of the audit log
  ansible.builtin.copy:
    src: audit.mtail
    dest: /etc/mtail/audit.mtail
    owner: root
    group: root
    mode: "0644"

- name: Write the settings and the service that reads the server's metrics
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - { src: node-exporter.default.j2, dest: /etc/default/prometheus-node-exporter, mode: "0644" }
    - { src: mtail.default.j2, dest: /etc/default/mtail, mode: "0644" }
    - { src: secrets-metrics.j2, dest: /usr/local/sbin/secrets-metrics, mode: "0755" }
    - { src: secrets-metrics.service.j2, dest: /etc/systemd/system/secrets-metrics.service, mode: "0644" }
  loop_control: { label: "{{ item.dest }}" }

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
