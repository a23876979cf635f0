DOCUMENTATION:
  name: raft_members
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Compare the Raft peers with the inventory
  description:
    - Reads C(vault_server_state) of the nodes that were reached.
  options:
    _input:
      description: The variables of the nodes, from C(hostvars).
      type: list
      required: true

RETURN:
  _value:
    description: The peers that are C(unlisted) in the inventory, and those C(without_data) on their disk.
    type: dict
