DOCUMENTATION:
  name: mute_problems
  author: EGI Cloud secret management
  version_added: 1.4.0
  short_description: Internal. Validate the muted warnings
  description:
    - The result is empty if all entries are valid or have expired.
  positional: groups, hostvars
  options:
    _input:
      description: The entries of C(monitoring_muted_warnings).
      type: list
      required: true
    groups:
      description: Ansible's variable C(groups).
      type: dict
      required: true
    hostvars:
      description: Ansible's variable C(hostvars).
      type: dict
      required: true

RETURN:
  _value:
    description: One message for each invalid entry.
    type: list
