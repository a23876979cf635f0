---
# vault_cluster_root_record: the record as JSON, without secrets. Empty: remove the file.
- name: Write or remove the root token record on the node
  egi.secrets.host_files:
    files:
      - path: "{{ __vault_cluster_root_record }}"
        state: "{{ 'file' if vault_cluster_root_record | length > 0 else 'absent' }}"
        content: "{{ vault_cluster_root_record }}"
        mode: "0600"
