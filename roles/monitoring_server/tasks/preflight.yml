# Changes nothing, and needs no cluster.
- name: Validate the retention
  ansible.builtin.assert:
    that: monitoring_server_retention | string is match('.*[a-z]$') and monitoring_server_retention | egi.secrets.duration_text | length > 0
    fail_msg: "monitoring_server_retention is '{{ monitoring_server_retention }}'. Set it to a duration, such as 90d. Nothing was changed."
    quiet: true

- name: Validate the mail server
  ansible.builtin.assert:
    that: monitoring_server_smtp is match('(.+:[0-9]+)?$')
    fail_msg: >-
      monitoring_server_smtp is '{{ monitoring_server_smtp }}'. Set it to a host with its port, such as localhost:25. Nothing was changed.
    quiet: true

- name: Validate the mail addresses
  ansible.builtin.assert:
    that: monitoring_server_mail_to | egi.secrets.mail_addresses | reject('match', '[^@ ]+@[^@ ]+$') | length == 0
    fail_msg: >-
      monitoring_server_mail_to is {{ monitoring_server_mail_to | to_json }}, which Alertmanager cannot send to. Write each address with
      its domain, and separate them with commas. Nothing was changed.
    quiet: true

- name: Validate the URLs of the webhook and the heartbeat
  ansible.builtin.assert:
    that: >-
      [monitoring_server_webhook, monitoring_server_heartbeat_url, monitoring_server_heartbeat_proxy]
      | reject('match', '$|https?://[^/]') | length == 0
    fail_msg: >-
      monitoring_server_heartbeat_proxy, monitoring_server_webhook and monitoring_server_heartbeat_url must begin with https:// or http://.
      Nothing was changed.
    quiet: true

- name: Check that the CA of the service can be read
  ansible.builtin.assert:
    that: __monitoring_server_ca | length > 0
    quiet: true
  run_once: true

- name: Check that the host is supported, or continue without it if it is down
  ansible.builtin.import_role:
    name: reachability
    tasks_from: check-host
