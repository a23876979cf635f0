DOCUMENTATION:
  name: boolean
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Read a value as a boolean
  description:
    - Accepts true, yes, on, y, t, 1 and their opposites, in any case. Fails for other values.
  options:
    _input:
      description: A value, which is text if it comes from C(-e name=value).
      type: raw
      required: true

RETURN:
  _value:
    description: The boolean.
    type: bool
