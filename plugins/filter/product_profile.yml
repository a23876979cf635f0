DOCUMENTATION:
  name: product_profile
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: Return the properties of OpenBao or HashiCorp Vault
  description:
    - Templates use them where the two products differ.
  options:
    _input:
      description: Either C(openbao) or C(vault).
      type: str
      required: true

RETURN:
  _value:
    description: The properties, such as C(unit) and C(firewall_table).
    type: dict
