# For show_status.
- name: Read the report of auto-unseal
  ansible.builtin.slurp:
    src: "{{ __auto_unseal_runtime_dir }}/report.json"
  register: auto_unseal_report
  failed_when: false  # the status says that a node has none
  ignore_unreachable: true
  when: vault_server_report is not unreachable
