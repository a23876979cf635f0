DOCUMENTATION:
  name: aliases
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: List the aliases of the generic names
  description:
    - An alias is an entry with C(alias_of).
  options:
    _input:
      description: The entries of C(endpoint_names).
      type: list
      required: true

RETURN:
  _value:
    description: The generic name of each alias.
    type: dict
