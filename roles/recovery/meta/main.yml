---
galaxy_info:
  author: EGI Cloud operators
  description: The phases of a restore of the cluster, and of a recovery of the quorum
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
