DOCUMENTATION:
  name: integer
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Read a value as an integer
  description:
    - Fails for a fraction, a leading zero or other text.
  options:
    _input:
      description: A value, which is text if it comes from C(-e name=value).
      type: raw
      required: true

RETURN:
  _value:
    description: The integer.
    type: int
