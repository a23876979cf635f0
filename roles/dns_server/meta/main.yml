---
galaxy_info:
  author: EGI Cloud operators
  description: Installs BIND as primary or secondary for the zones of the generic names
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
