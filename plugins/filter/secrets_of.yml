DOCUMENTATION:
  name: secrets_of
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Read secrets from files on the controller
  description:
    - A file may be encrypted with ansible-vault. A missing file gives an empty string.
  positional: pattern
  options:
    _input:
      description: The names of the secrets.
      type: list
      required: true
    pattern:
      description: The path of the files, with C(%s) for the name.
      type: str
      required: true

RETURN:
  _value:
    description: The secrets, by name.
    type: dict
