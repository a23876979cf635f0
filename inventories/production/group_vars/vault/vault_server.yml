# The release of OpenBao. It comes from PyPI's wheel of the upstream binary; roles/vault_server has its checksum. For upstream's archive
# or package, or for HashiCorp Vault, see vault_server_source and vault_product in docs/variables.md.
vault_version: 2.7.2
