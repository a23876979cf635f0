---
galaxy_info:
  author: EGI Cloud operators
  description: Encrypted backups of the cluster, stored on other sites and verified there
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
