---
galaxy_info:
  author: EGI Cloud operators
  description: Prometheus, Alertmanager and a status page on one host
  license: Apache-2.0
  min_ansible_version: "2.22.1"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
