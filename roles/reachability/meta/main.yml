---
galaxy_info:
  author: EGI Cloud operators
  description: Decides what a run does when a host is down
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
