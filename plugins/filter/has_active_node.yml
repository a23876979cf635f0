DOCUMENTATION:
  name: has_active_node
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Show whether the cluster has an active node
  description:
    - Uses the state that earlier tasks have read from the nodes.
  options:
    _input:
      description: The variables of the nodes, from C(hostvars).
      type: list
      required: true

RETURN:
  _value:
    description: True if a node is active.
    type: bool
