# Needs vault_server_state. Changes nothing. The rules are in plugins/plugin_utils/cluster/settings.py.
- name: Check that the server's ports are free, and that its settings can be changed
  egi.secrets.validate:
    what: [server.settings]
  register: __vault_server_settings
  any_errors_fatal: true
