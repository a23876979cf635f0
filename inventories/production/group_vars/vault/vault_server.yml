# Installs OpenBao's official release, and verifies its signature. For HashiCorp Vault, see vault_server_source and vault_product in
# docs/variables.md.
vault_version: 2.7.3
vault_server_source: upstream
