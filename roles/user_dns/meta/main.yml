---
galaxy_info:
  author: EGI Cloud operators
  description: Installs Dynamic DNS for users' VMs
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
