# For upgrade_cluster and update_hosts. The servers are already upgraded, so a problem on this host must not fail the run.
- name: Update the blackbox exporter, which compares the newest release with vault_version
  ignore_unreachable: true
  block:
    - name: Find the hosts that are down
      ansible.builtin.import_role:
        name: reachability
        tasks_from: find

    - name: Write the configuration of the blackbox exporter
      egi.secrets.host_files:
        files: ["{{ __monitoring_server_blackbox_file }}"]
      register: __monitoring_server_written
      when: reachability_contact is reachable

    - name: Restart the blackbox exporter if its configuration has changed
      egi.secrets.units:
        units:
          - name: prometheus-blackbox-exporter.service
            state: current
            files: ["{{ __monitoring_server_blackbox_file.path }}"]
      register: __monitoring_server_restarted
      when: reachability_contact is reachable and __monitoring_server_written is reachable

    - name: Report that the monitoring host is down
      egi.secrets.show:
        msg: >-
          {{ reachability_contact.broken | default('SSH cannot reach ' ~ inventory_hostname ~ '.') }}
          {{ __monitoring_server_version_advice }}
      when: >-
        reachability_contact is unreachable or __monitoring_server_written is unreachable or __monitoring_server_restarted is unreachable
  rescue:
    - name: Report that the monitoring host was not updated
      egi.secrets.show:
        msg: "{{ inventory_hostname }} could not be updated. {{ __monitoring_server_version_advice }}"
