# Runs on the controller only.
- name: Download and verify the release
  egi.secrets.release:
    version: "{{ vault_version }}"
    binary: "{{ __vault_server_profile.binary }}"
    source: "{{ vault_server_source }}"
    location: "{{ __vault_server_locations[vault_server_source] }}"
    checksum: "{{ vault_server_checksum or __vault_server_pinned_checksum }}"
    signature_url: "{{ vault_server_signature_url }}"
    signed_url: "{{ vault_server_signed_url }}"
    signing_key_file: "{{ vault_server_signing_key_file }}"
    key_url: "{{ vault_server_upstream_key_url }}"
    fingerprint: "{{ vault_server_upstream_fingerprint }}"
    architecture: "{{ vault_server_upstream_architecture }}"
    newest_url: "{{ vault_newest_release_url | default('', true) if __vault_server_first_installation | default(false) else '' }}"
    advice: "{{ __vault_server_source_advice }}"
    cache_dir: "{{ vault_server_cache_dir }}"
  run_once: true
  register: vault_server_release
