galaxy_info:
  author: EGI Cloud secret management
  description: Migrates a running Vault, with its secrets, tokens and lockers
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
