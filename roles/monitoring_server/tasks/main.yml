- name: Validate the settings
  ansible.builtin.import_tasks: preflight.yml

- name: Install Prometheus, Alertmanager and the blackbox exporter
  ansible.builtin.apt:
    name: [prometheus, prometheus-alertmanager, prometheus-blackbox-exporter]
    install_recommends: false
    update_cache: true  # a new host can have recent but empty package lists
  register: __monitoring_server_packages
  # Check mode does not update the package lists.
  changed_when: __monitoring_server_packages is changed or 'No package matching' in __monitoring_server_packages.msg | default('')
  failed_when: __monitoring_server_packages is failed and not (ansible_check_mode and __monitoring_server_packages is changed)

- name: Continue in check mode only if the packages are installed
  ansible.builtin.meta: end_role
  when: ansible_check_mode and __monitoring_server_packages is changed

- name: Write their command lines
  ansible.builtin.copy:
    content: |
      ARGS="{{ item.arguments }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "0644"
  loop:
    - dest: /etc/default/prometheus
      arguments: >-
        --web.listen-address={{ monitoring_server_address }}:9090
        --storage.tsdb.retention.time={{ monitoring_server_retention | egi.secrets.duration }}
        --web.console.templates=/etc/prometheus/consoles --web.console.libraries=/etc/prometheus/console_libraries
    - dest: /etc/default/prometheus-alertmanager
      arguments: --web.listen-address={{ monitoring_server_address }}:9093 --cluster.listen-address=
    - dest: /etc/default/prometheus-blackbox-exporter
      arguments: --config.file=/etc/prometheus/blackbox.yml --web.listen-address=127.0.0.1:9115
  loop_control: { label: "{{ item.dest }}" }

- name: Write the CA of the service
  ansible.builtin.copy:
    content: "{{ __monitoring_server_ca }}"
    dest: /etc/prometheus/ca.crt
    owner: root
    group: root
    mode: "0644"

- name: Copy the alert rules and the status page
  ansible.builtin.copy:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "0644"
    validate: "{{ item.validate | default(omit) }}"
  loop:
    - { src: "{{ monitoring_server_rules_file }}", dest: /etc/prometheus/secrets-alerts.yml, validate: promtool check rules %s }
    - { src: "{{ role_path | dirname | dirname }}/files/dashboards/status.html", dest: /etc/prometheus/consoles/index.html }
  loop_control: { label: "{{ item.dest }}" }

- name: Write the configuration of Prometheus and the blackbox exporter
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "0644"
    validate: "{{ item.validate }}"
  loop:
    - { src: blackbox.yml.j2, dest: /etc/prometheus/blackbox.yml, validate: prometheus-blackbox-exporter --config.check --config.file=%s }
    - { src: prometheus.yml.j2, dest: /etc/prometheus/prometheus.yml, validate: promtool check config --syntax-only %s }
  loop_control: { label: "{{ item.dest }}" }

- name: Write the configuration of Alertmanager
  egi.secrets.host_files:
    files:
      - path: /etc/prometheus/alertmanager.yml
        secret_content: "{{ lookup('ansible.builtin.template', 'alertmanager.yml.j2') }}"  # the URL of a webhook can contain a token
        group: prometheus
        mode: "0640"
        validate: [[amtool, check-config, "%s"]]
  when: not (ansible_check_mode and __monitoring_server_packages is changed)  # the group and amtool would not exist

# A handler would be lost if the run is interrupted after it has written the files.
- name: Find files that have changed since their service started
  ansible.builtin.shell: >-
    find {{ item.value | join(' ') }}
    -newermt "$(systemctl show --timestamp=us+utc --property=ExecMainStartTimestamp --value {{ item.key }})"
  loop: "{{ __monitoring_server_service_files | dict2items }}"
  loop_control: { label: "{{ item.key }}" }
  register: __monitoring_server_newer
  changed_when: false

- name: Start the services, or restart those with changed files
  ansible.builtin.systemd_service:
    name: "{{ item.item.key }}"
    enabled: true
    state: "{{ 'restarted' if item.stdout else 'started' }}"
    daemon_reload: "{{ item.stdout | length > 0 }}"
  loop: "{{ __monitoring_server_newer.results }}"
  loop_control: { label: "{{ item.item.key }}" }
  when: not ansible_check_mode

- name: Wait until Prometheus answers
  ansible.builtin.uri:
    url: "http://{{ monitoring_server_address }}:9090/-/ready"
  register: __monitoring_server_ready
  until: __monitoring_server_ready is succeeded
  retries: 60
  delay: 2
  when: not ansible_check_mode
