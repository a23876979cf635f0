---
# --limit must not hide a quorum recovery, or a run would start and unseal the lost members. Changes nothing.
# The modules validate and unseal read the result.
- name: Resolve the addresses of the excluded members
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: "{{ __vault_cluster_excluded }}"

- name: Read the recovery record of the excluded members
  ansible.builtin.command:
    argv: [sh, -c, 'test ! -e "$0" || cat "$0"', "{{ __vault_cluster_profile.paths.config_dir }}/recovery.json"]
    strip_empty_ends: false
  delegate_to: "{{ item }}"
  loop: "{{ __vault_cluster_excluded }}"
  run_once: true
  vars: { ansible_ssh_timeout: 5 }
  timeout: 60
  register: vault_cluster_excluded_records
  changed_when: false
  check_mode: false
  ignore_unreachable: true
  ignore_errors: true  # the host may be excluded because it is broken. failed_when does not apply if sudo fails
