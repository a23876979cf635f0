# Starts or restarts a server without data, so that it accepts a large snapshot. By default, a listener ends an upload after 30 s.
# The server reads these limits only when it starts. So the normal file is back at once, and applies from the next restart.
- name: Start the server with longer time limits
  block:
    - name: Raise the time limits of the local socket
      ansible.builtin.blockinfile:
        path: "{{ __vault_server_config_file }}"
        marker: &marker "  # {mark} limits for the upload of a snapshot"
        insertafter: ^listener "unix"
        block: |2
            http_read_timeout    = "1h"
            max_request_duration = "1h"

    - name: Reset the count of starts, of which the unit allows five in five minutes
      ansible.builtin.command:
        argv: [systemctl, reset-failed, "{{ __vault_server_profile.unit }}"]
      changed_when: false
      failed_when: false  # systemd has no count for a unit that it has not loaded

    - name: Start the server for the upload
      ansible.builtin.systemd_service:
        name: "{{ __vault_server_profile.unit }}"
        state: restarted
        enabled: true
  always:
    - name: Return to the normal configuration
      ansible.builtin.blockinfile:
        path: "{{ __vault_server_config_file }}"
        marker: *marker
        state: absent
