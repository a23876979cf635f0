DOCUMENTATION:
  name: is_ip_address
  author: EGI Cloud secret management
  version_added: 1.3.0
  short_description: Internal. Check whether a value is an IP address
  description:
    - Internal to the roles of this collection. A release may change it.
