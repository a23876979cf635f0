DOCUMENTATION:
  name: program_files
  author: EGI Cloud secret management
  version_added: 1.1.0
  short_description: List the files of a program for a host
  description:
    - Includes all that the program imports. On the host, the program is the module C(secrets_node.programs.NAME).
  positional: directory
  options:
    _input:
      description: The name of a folder in C(plugins/module_utils/programs).
      type: str
      required: true
    directory:
      description: The directory on the host.
      type: str
      required: true

RETURN:
  _value:
    description: Entries for M(egi.secrets.host_files).
    type: list
