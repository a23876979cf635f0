- name: Read the settings of the server
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: declare-check

- name: Write the node's own check, the services, and the directories of the metrics
  egi.secrets.host_files:
    files: "{{ __monitoring_directories + __monitoring_program + [__monitoring_settings] + __monitoring_services }}"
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
    __monitoring_services:
      - path: /etc/mtail/audit.mtail  # counts entries of the audit log
        content: "{{ lookup('ansible.builtin.file', 'audit.mtail', rstrip=false) }}"
      - path: /etc/default/mtail
        content: "{{ lookup('ansible.builtin.template', 'mtail.default.j2') }}"
      - path: /usr/local/sbin/secrets-metrics
        content: "{{ lookup('ansible.builtin.template', 'secrets-metrics.j2') }}"
        mode: "0755"
      - path: /etc/systemd/system/secrets-metrics.service
        content: "{{ lookup('ansible.builtin.template', 'secrets-metrics.service.j2') }}"
      - path: /usr/local/sbin/secrets-node-check
        content: "{{ lookup('ansible.builtin.template', 'secrets-node-check.j2') }}"
        mode: "0755"
      - path: /etc/systemd/system/secrets-node-check.service
        content: "{{ lookup('ansible.builtin.template', 'secrets-node-check.service.j2') }}"
