DOCUMENTATION:
  name: addresses_of
  author: EGI Cloud secret management
  version_added: 1.1.0
  short_description: Return the IP addresses of a host
  description:
    - An IP address is returned as it is. A name is resolved to IPv4 addresses on the controller.
  options:
    _input:
      description: A host name or an IP address.
      type: str
      required: true

RETURN:
  _value:
    description: The addresses.
    type: list
