DOCUMENTATION:
  name: failover_secret_files
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: List the secret files of the failover checker
  description:
    - Each file holds one secret, and only the checker's user can read it.
  positional: directory
  options:
    _input:
      description: The secrets, by file name.
      type: dict
      required: true
    directory:
      description: The directory on the host.
      type: str
      required: true

RETURN:
  _value:
    description: Entries for M(egi.secrets.host_files).
    type: list
