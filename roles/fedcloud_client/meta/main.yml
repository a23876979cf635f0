---
galaxy_info:
  author: EGI Cloud operators
  description: Installs and configures EGI's command-line client on a VM
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bullseye, bookworm, trixie]
dependencies: []
