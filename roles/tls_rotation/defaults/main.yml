---
# The full descriptions of these variables are in docs/variables.md.
# The variables vault_server_tls_* in the inventory select the certificates.

# Whether to install a certificate even if it is older than the one that the node serves. Set this for one run only, with -e
# tls_rotation_older=true.
tls_rotation_older: false
