DOCUMENTATION:
  name: first_candidate
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Choose the preferred node for the generic names
  description:
    - Chooses the first of the nodes that are candidates for the most generic names.
  options:
    _input:
      description: The variables of the nodes, from C(hostvars).
      type: list
      required: true

RETURN:
  _value:
    description: Its inventory name.
    type: str
