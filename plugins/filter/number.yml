DOCUMENTATION:
  name: number
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Read a value as a number
  description:
    - Accepts a decimal point, as in C(0.5). Fails for other text.
  options:
    _input:
      description: A value, which is text if it comes from C(-e name=value).
      type: raw
      required: true

RETURN:
  _value:
    description: The number.
    type: float
