---
# For show_status, after read-report.yml of the role vault_server.
- name: Combine the results of all hosts
  egi.secrets.status:
  run_once: true
  register: vault_cluster_status
