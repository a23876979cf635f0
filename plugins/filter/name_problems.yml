DOCUMENTATION:
  name: name_problems
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Validate the generic names
  description:
    - The result is empty if all entries are valid.
  options:
    _input:
      description: The entries of C(endpoint_names).
      type: list
      required: true

RETURN:
  _value:
    description: One message for each problem.
    type: list
