DOCUMENTATION:
  name: movable_names
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Select the generic names that a failover moves
  description:
    - These are all names except aliases. Without a DynDNS service there are none.
  positional: dyndns_url
  options:
    _input:
      description: The entries of C(endpoint_names).
      type: list
      required: true
    dyndns_url:
      description: The URL of the DynDNS service. An entry can have its own.
      type: str
      required: true

RETURN:
  _value:
    description: The selected entries.
    type: list
