---
galaxy_info:
  author: EGI Cloud operators
  description: Storage quotas of users and VOs, and a limit for the audit log
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
