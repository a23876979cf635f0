# Needs vault_server_release. Contacts no host, and no identity provider.
- name: Test the release on a temporary server
  egi.secrets.try_release:
    version: "{{ vault_version }}"
    binary: "{{ vault_server_release.path }}"
    policy_dir: "{{ vault_config_policy_dir }}"
    before: "{{ __vault_config_try_before }}"
  run_once: true
  register: __vault_config_release_test
