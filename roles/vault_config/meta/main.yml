---
galaxy_info:
  author: EGI Cloud operators
  description: Configures the mounts, logins, policies, VOs and rate limits of the service
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
