---
galaxy_info:
  author: EGI Cloud operators
  description: Restarts nodes one at a time, until all run what the inventory asks for
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
