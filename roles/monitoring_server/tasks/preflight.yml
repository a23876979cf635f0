# Changes nothing, and needs no cluster.
- name: Validate the settings
  ansible.builtin.assert:
    that: item.value is match(item.pattern)
    fail_msg: "{{ item.name }} is '{{ item.value }}'. Set it to {{ item.expected }}. Nothing was changed."
    quiet: true
  loop:
    - name: monitoring_server_retention
      value: "{{ monitoring_server_retention | string }}"
      pattern: ([0-9]+(y|w|d|h|m|s|ms))+$
      expected: a duration, such as 90d
    - name: monitoring_server_smtp
      value: "{{ monitoring_server_smtp }}"
      pattern: (.+:[0-9]+)?$
      expected: a host with its port, such as localhost:25
  loop_control: { label: "{{ item.name }}" }

- name: Validate the URL of the webhook
  ansible.builtin.assert:
    that: monitoring_server_webhook is match('$|https?://[^/]')
    fail_msg: monitoring_server_webhook must begin with https:// or http://. Nothing was changed.
    quiet: true

- name: Check that the CA of the service can be read
  ansible.builtin.assert:
    that: __monitoring_server_ca | length > 0
    quiet: true
  run_once: true

- name: Check that the host is supported
  egi.secrets.platform:
  any_errors_fatal: true
