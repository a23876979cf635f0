# The full descriptions of these variables are in docs/variables.md.
# vault_server_tls_source selects where a node gets its certificate. See docs/acme.md.

# --- The source acme

# URL of the CA's ACME directory, for the source acme. By setting it, you accept the CA's terms of service.
node_certificate_acme_directory: ""
# Contact email address for a new ACME account.
node_certificate_acme_email: ""
# Key ID for external account binding (EAB), if the CA requires it.
node_certificate_acme_eab_kid: ""
# HMAC key for external account binding, in base64url. Encrypt it with ansible-vault.
node_certificate_acme_eab_key: ""
# PEM file on the controller with the CA certificates for the connection to the ACME server. If empty, the nodes use their system trust
# store.
node_certificate_acme_ca_file: ""
# Whether a new cluster points the generic names at itself to order its first certificates, even if another host responds at those
# names.
node_certificate_take_names: false

# --- The source node, which uses the files of the site's own certificate client

# File on the node with the certificate and its intermediate certificates, for the source node.
node_certificate_file: ""
# File on the node with the private key, for the source node.
node_certificate_key_file: ""

# --- Both sources

# Whether the node responds to HTTP-01 challenges on port 80.
node_certificate_http: "{{ 'acme' in groups['vault'] | map('extract', hostvars) | map(attribute='vault_server_tls_source', default='') }}"
# Seconds between two checks whether the certificate must be renewed, from 10 to 86400.
node_certificate_interval: 3600
