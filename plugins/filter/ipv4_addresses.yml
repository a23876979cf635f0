DOCUMENTATION:
  name: ipv4_addresses
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Resolve the name of a node to IPv4 addresses
  description:
    - Fails if the controller finds no address, or a loopback address.
  positional: variable
  options:
    _input:
      description: A host name.
      type: str
      required: true
    variable:
      description: The variable that an error tells the operator to set.
      type: str
      default: vault_node_ipv4

RETURN:
  _value:
    description: The addresses, sorted.
    type: list
