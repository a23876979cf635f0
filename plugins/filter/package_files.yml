DOCUMENTATION:
  name: package_files
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: List the files of a Python package for a host
  description:
    - Reads the files from this collection.
  positional: directory, names
  options:
    _input:
      description: The directory of the package, relative to the collection.
      type: str
      required: true
    directory:
      description: The directory on the host.
      type: str
      required: true
    names:
      description: Only these files. If empty, all Python files, without subdirectories.
      type: list
      default: []

RETURN:
  _value:
    description: Entries for M(egi.secrets.host_files).
    type: list
