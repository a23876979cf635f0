---
galaxy_info:
  author: EGI Cloud operators
  description: Initialises the Raft cluster, joins and unseals its members, and verifies them
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
