galaxy_info:
  author: EGI Cloud secret management
  description: Installs and configures OpenBao or HashiCorp Vault on a node
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
