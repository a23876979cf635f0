# Changes nothing.
- name: Validate the settings of the monitoring
  ansible.builtin.assert:
    that: __monitoring_problems | length == 0
    fail_msg: "{{ __monitoring_problems | join(' ') }} See docs/monitoring.md and docs/audit.md. Nothing was changed."
    quiet: true
  vars:
    __monitoring_url: 'https?://([\w.-]+|\[[0-9a-fA-F:]+\])(:[0-9]{1,5})?(/[!-~]*)?$'
    __monitoring_urls: >-
      {{ monitoring_heartbeat_urls.values() | map('string') | map('trim') if monitoring_heartbeat_urls is mapping else [] }}
    __monitoring_shared_urls: "{{ [monitoring_heartbeat_service_url, monitoring_heartbeat_warning_url] | map('trim') | select | list }}"
    __monitoring_problems: >-
      {{ [
        "monitoring_clients is %s, but must be a list of IP addresses or networks." % (monitoring_clients | to_json)
          if monitoring_clients is string or monitoring_clients | map('egi.secrets.is_ip_address', or_network=true) is not all else '',
        "monitoring_audit_host is '%s', but must be a host name without a port." % monitoring_audit_host
          if monitoring_audit_host is not match('[A-Za-z0-9._-]*$') else '',
        "monitoring_interval is '%s', but must be 1 to 30 seconds." % monitoring_interval
          if not 0 < monitoring_interval | egi.secrets.integer <= 30 else '',
        "monitoring_heartbeat_urls must give a URL for each node, such as {vault-infn: 'https://hc-ping.com/…'}."
          if monitoring_heartbeat_urls is not mapping or __monitoring_urls | reject('match', __monitoring_url) | list else '',
        "Two nodes have the same URL in monitoring_heartbeat_urls, so one would hide the other's failure."
          if __monitoring_urls | unique | length < __monitoring_urls | length else '',
        "monitoring_heartbeat_service_url and monitoring_heartbeat_warning_url must be URLs that differ from all other heartbeat URLs."
          if __monitoring_shared_urls | select('match', __monitoring_url) | difference(__monitoring_urls) | length
             < __monitoring_shared_urls | length else '',
        "monitoring_heartbeat_service_url and monitoring_heartbeat_warning_url also need monitoring_heartbeat_urls."
          if __monitoring_shared_urls and not __monitoring_urls else '',
        "monitoring_heartbeat_proxy must be a URL with a port, such as http://proxy.example.org:3128."
          if monitoring_heartbeat_proxy | trim is not match('(http://[^/ ]+:[0-9]{1,5}/?)?$') else '',
        "monitoring_heartbeat_interval is '%s', but must be 5 to 3600 seconds." % monitoring_heartbeat_interval
          if not 5 <= monitoring_heartbeat_interval | egi.secrets.integer <= 3600 else '',
        "monitoring_login_probe_interval is '%s', but must be 5 to 3600 seconds." % monitoring_login_probe_interval
          if not 5 <= monitoring_login_probe_interval | egi.secrets.integer <= 3600 else '',
        "monitoring_audit_port is '%s', but must be a port." % monitoring_audit_port
          if not 0 < monitoring_audit_port | egi.secrets.integer < 65536 else '',
        "monitoring_audit_ca, monitoring_audit_certificate and monitoring_audit_key must be absolute paths on the node."
          if [monitoring_audit_ca, monitoring_audit_certificate, monitoring_audit_key] | reject('match', '/') | list else '',
      ] | select | list + monitoring_muted_warnings | egi.secrets.mute_problems(groups, hostvars) }}
  any_errors_fatal: true

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host
