---
galaxy_info:
  author: EGI Cloud operators
  description: Makes the Raft members match the inventory, one change at a time
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
