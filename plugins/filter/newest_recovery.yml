DOCUMENTATION:
  name: newest_recovery
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Find the newest record of recover_quorum
  description:
    - Reads C(vault_server_state).
  options:
    _input:
      description: The variables of the nodes, from C(hostvars).
      type: list
      required: true

RETURN:
  _value:
    description: The record, or an empty string.
    type: str
