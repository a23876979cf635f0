---
galaxy_info:
  author: EGI Cloud operators
  description: Root password and TLS keys of a team's host
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
