---
argument_specs:
  main:
    short_description: Lets a node renew its own certificate
    description:
      - Installs C(secrets-certificate) and its timer if C(vault_server_tls_source) is C(acme) or C(node), and removes them otherwise.
        The role C(vault_server) includes this role. See docs/acme.md.
    options:
      node_certificate_acme_directory:
        type: str
        default: ""
        description: URL of the CA's ACME directory, for the source C(acme). By setting it, you accept the CA's terms of service.
      node_certificate_acme_email: {type: str, default: "", description: Contact email address for a new ACME account.}
      node_certificate_acme_eab_kid:
        type: str
        default: ""
        description: Key ID for external account binding (EAB), if the CA requires it.
      node_certificate_acme_eab_key:
        type: str
        default: ""
        no_log: true
        description: HMAC key for external account binding, in base64url. Encrypt it with C(ansible-vault).
      node_certificate_acme_ca_file:
        type: str
        default: ""
        description: >-
          PEM file on the controller with the CA certificates for the connection to the ACME server. If empty, the nodes use their
          system trust store.
      node_certificate_take_names:
        type: bool
        default: false
        description: >-
          Whether a new cluster points the generic names at itself to order its first certificates, even if another host responds at
          those names.
      node_certificate_file:
        type: str
        default: ""
        description: File on the node with the certificate and its intermediate certificates, for the source C(node).
      node_certificate_key_file: {type: str, default: "", description: "File on the node with the private key, for the source C(node)."}
      node_certificate_http:
        type: bool
        description: >-
          Whether the node responds to HTTP-01 challenges on port 80. The default is true if any member uses the source C(acme), because
          the generic names can point to any member. If the role has to install nginx for this, it masks Debian's C(nginx.service).
      node_certificate_interval:
        type: int
        default: 3600
        description: Seconds between two checks whether the certificate must be renewed, from 10 to 86400.
