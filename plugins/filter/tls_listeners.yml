DOCUMENTATION:
  name: tls_listeners
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: List the TLS listeners of the nodes
  description:
    - There is one entry for each node and port, with all names that users connect to.
  options:
    _input:
      description: The variables of the nodes, from C(hostvars).
      type: list
      required: true

RETURN:
  _value:
    description: The option C(listeners) of M(egi.secrets.tls_listeners).
    type: list
