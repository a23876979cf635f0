---
galaxy_info:
  author: EGI Cloud operators
  description: Checkers that move the generic DNS names to a site that serves
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
