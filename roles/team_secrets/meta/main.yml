---
galaxy_info:
  author: EGI Cloud operators
  description: Secrets, keys and approvals of teams
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
