# Needs vault_server_release, and vault_server_state with the checksum of the binary. Changes nothing.
# Otherwise the next start would run an untested build, and the old build would be lost.
- name: Fail if the running binary is a different build of the same version
  ansible.builtin.assert:
    that: vault_server_state.binary.sha256 == vault_server_release.sha256
    fail_msg: >-
      {{ inventory_hostname }} runs {{ __vault_server_binary }} with sha256 {{ vault_server_state.binary.sha256 }}, but
      vault_server_source '{{ vault_server_source }}' has another build of {{ vault_version }}, with sha256
      {{ vault_server_release.sha256 }}. {{ __vault_server_source_advice }}
      To install another build, change vault_version too, so that it can be rolled back. If the file on the disk is damaged, remove it and
      run this playbook again. No binary was replaced.
    quiet: true
  any_errors_fatal: true
  when: __vault_server_decided.runs_binary
