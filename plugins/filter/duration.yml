DOCUMENTATION:
  name: duration
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Read a value as a duration
  description:
    - Accepts forms such as C(90s), C(2h30m), C(5 min) and C(1d). A number without a unit means seconds.
  options:
    _input:
      description: A value, which is text if it comes from C(-e name=value).
      type: raw
      required: true

RETURN:
  _value:
    description: The duration, in a form that OpenBao, Vault and Prometheus accept.
    type: str
