DOCUMENTATION:
  name: root_records
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Collect the nodes' records of generate_root
  description:
    - Reads C(vault_cluster_member). Nodes without a record are left out.
  options:
    _input:
      description: The variables of the nodes, from C(hostvars).
      type: list
      required: true

RETURN:
  _value:
    description: The records, as text.
    type: list
