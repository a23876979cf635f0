- name: Read the settings of the server
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: declare-check

- name: Write the node's own check, and the directories of the metrics
  egi.secrets.host_files:
    files: "{{ __monitoring_directories + __monitoring_program + [__monitoring_settings] }}"
  vars:
    __monitoring_package: "{{ __monitoring_library }}/secrets_node"
    __monitoring_directories:
      - { path: /var/lib/secrets-metrics, state: directory }  # one subdirectory for each service that writes metrics
      - { path: /var/lib/secrets-metrics/server, state: directory }
      - { path: /var/lib/secrets-metrics/node, state: directory }
      - { path: "{{ __monitoring_library }}", state: directory }
      - { path: "{{ __monitoring_package }}", state: directory }
      - { path: "{{ __monitoring_package }}/node", state: directory }
      - { path: "{{ __monitoring_package }}/status", state: directory }
    __monitoring_program: "{{ 'plugins/module_utils' | egi.secrets.package_files(__monitoring_package, __monitoring_check_files) }}"
    __monitoring_settings: { path: "{{ __monitoring_library }}/settings.json", content: "{{ vault_server_check_settings | to_json }}" }

- name: Copy the program that counts entries of the audit log
  ansible.builtin.copy:
    src: audit.mtail
    dest: /etc/mtail/audit.mtail
    owner: root
    group: root
    mode: "0644"

- name: Write the services and their settings
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - { src: mtail.default.j2, dest: /etc/default/mtail, mode: "0644" }
    - { src: secrets-metrics.j2, dest: /usr/local/sbin/secrets-metrics, mode: "0755" }
    - { src: secrets-metrics.service.j2, dest: /etc/systemd/system/secrets-metrics.service, mode: "0644" }
    - { src: secrets-node-check.j2, dest: /usr/local/sbin/secrets-node-check, mode: "0755" }
    - { src: secrets-node-check.service.j2, dest: /etc/systemd/system/secrets-node-check.service, mode: "0644" }
  loop_control: { label: "{{ item.dest }}" }
