DOCUMENTATION:
  name: disks_of_members
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Show which nodes have Raft data
  description:
    - Reads C(vault_server_state). C(has_data) is null for a node that was not reached.
  options:
    _input:
      description: The variables of the nodes, from C(hostvars).
      type: list
      required: true

RETURN:
  _value:
    description: The C(name), C(has_data) and any C(damage) of each node.
    type: list
