DOCUMENTATION:
  name: share_holders
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Give each operator one key share
  description:
    - Builds the default of C(vault_cluster_operators).
  positional: directory
  options:
    _input:
      description: The entries of C(vault_config_operators).
      type: list
      required: true
    directory:
      description: The directory with the public PGP keys, as C(NAME.asc).
      type: str
      required: true

RETURN:
  _value:
    description: The C(name), C(pgp_key_file) and C(shares) of each operator.
    type: list
