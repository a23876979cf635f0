- name: Reach the host, or continue without it
  ansible.builtin.raw: "true"
  changed_when: false
  check_mode: false

- name: Check that the host is supported
  egi.secrets.platform:
  any_errors_fatal: true

# Without any_errors_fatal, which would also end the play for a host that cannot be reached.
- name: Look for servers that this collection did not install
  egi.secrets.other_servers:
    product: "{{ vault_product }}"
    data_dir: "{{ vault_server_data_dir }}"
    data_is_ours: "{{ vault_server_data_is_ours | egi.secrets.boolean }}"
  register: __vault_server_others

- name: Refuse a host with another server
  ansible.builtin.assert:
    that: __vault_server_others.refused | length == 0
    fail_msg: >-
      {{ inventory_hostname }} has files of a server that this collection did not install: {{ __vault_server_others.refused | join(', ') }}.
      A new server would overwrite them, or take their names without their secrets. Use another host, or archive these files and move them
      away. See docs/runbooks/replace-site.md#hosts. Nothing was changed.
    quiet: true
  any_errors_fatal: true
