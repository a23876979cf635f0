---
# For show_status, after read-report.yml of the role vault_server. That playbook gets the variables of this role by importing this file.
- name: Print the status
  egi.secrets.status:
    json_file: "{{ vault_cluster_status_file if output == 'json' else '' }}"
  run_once: true
