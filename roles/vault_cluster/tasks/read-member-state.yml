---
# vault_cluster_settle_timeout: seconds to wait until a node that has just changed reports a stable state. Default: 0.
# __vault_cluster_without_key: members that lack the encryption key, for which the active node does not wait.
# An unstable state is not an error here: the caller decides.
- name: Read the node's state and its copy of the unseal bundle
  egi.secrets.member_state:
    socket: "{{ __vault_cluster_profile.paths.socket }}"
    bundle: "{{ __vault_cluster_node_bundle }}"
    expected: "{{ __vault_cluster_member_ids }}"
    absent: "{{ __vault_cluster_view.absent + __vault_cluster_without_key | default([]) }}"
    timeout: "{{ [vault_cluster_settle_timeout | default(0), 10] | min }}"
    root_record: "{{ __vault_cluster_root_record }}"
    attempt_path: "{{ __vault_cluster_profile.api.generate_root_attempt }}"
  register: vault_cluster_member
  until: vault_cluster_member.settled | default(true)
  retries: "{{ vault_cluster_settle_timeout | default(0) | int // 10 }}"
  delay: 0
  failed_when: vault_cluster_member.settled is not defined
