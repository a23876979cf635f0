# A part of site.yml and deploy/monitoring.yml, which check the input first.
---
- name: Publish the nodes' metrics
  hosts: "{{ lookup('egi.secrets.hosts', 'vault', 'backup', 'user_dns') }}"
  strategy: linear
  gather_facts: false
  become: true
  vars:
    __host_program_look_for: ["{{ __monitoring_audit_drop_in }}"]  # it exists while a node forwards its audit log
  tasks:
    # The preflight has validated the settings, so no role of this play repeats that.
    # This one is an import, so that the conditions of this play see the role's defaults.
    - name: Install the health check of the users' auth methods, mounts and policies
      ansible.builtin.import_role:
        name: monitoring
        tasks_from: users-path
        rolespec_validate: false
      when: "'vault' in group_names"

    - name: Install the exporters
      ansible.builtin.include_role:
        name: monitoring
        rolespec_validate: false
      when: monitoring_clients | length > 0

    - name: Enable or disable forwarding of the audit log to a central host
      ansible.builtin.include_role:
        name: monitoring
        tasks_from: "{{ 'ship-audit' if monitoring_audit_host else 'stop-shipping-audit' }}"
        rolespec_validate: false
      when:
        - "'vault' in group_names"
        - monitoring_audit_host | default('', true) != '' or __monitoring_audit_drop_in in __host_program_state.present

    - name: Install the heartbeat
      ansible.builtin.include_role:
        name: monitoring
        tasks_from: heartbeat
        rolespec_validate: false
      when: "'vault' in group_names and inventory_hostname in monitoring_heartbeat_urls"
