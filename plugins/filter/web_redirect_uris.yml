DOCUMENTATION:
  name: web_redirect_uris
  author: EGI Cloud secret management
  version_added: 1.0.0
  short_description: List the redirect URIs to register at Check-in
  description:
    - There is one URI for each name and port of the servers, and one for C(bao login -method=oidc).
  options:
    _input:
      description: The variables of the nodes, from C(hostvars).
      type: list
      required: true

RETURN:
  _value:
    description: The URIs.
    type: list
