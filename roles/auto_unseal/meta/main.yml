---
galaxy_info:
  author: EGI Cloud operators
  description: Unseals a node after a restart, with the help of another site
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
