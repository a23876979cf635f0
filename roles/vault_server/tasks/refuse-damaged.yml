# Needs vault_server_state.
- name: Check that the server can use its data
  egi.secrets.validate:
    what: [server.data]
