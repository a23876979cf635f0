# 00-example.yml is the example itself. The other files fill it in, and add what the lab needs: docs/lab.md.
service_zone: "{{ lab_zone }}"
# The release that the lab, the demo and all tests use. Its wheel needs a checksum in roles/vault_server/vars/main/releases.yml.
lab_tested_version: 2.7.2
lab_version: "{{ lookup('ansible.builtin.env', 'LAB_VERSION') or lab_tested_version }}"
vault_version: "{{ lab_version }}"
vault_config_issuer: "https://checkin.{{ lab_zone }}/auth/realms/egi"
vault_files_dir: "{{ lab_state_dir }}"
vault_cluster_bundle_file: "{{ lab_state_dir }}/unseal-bundle.json"
vault_cache_dir: "{{ lab_cache_dir | dirname }}"
egi_secrets_require_current_inventory: false  # developers switch branches and rebase while a lab runs
# By default, the lab needs only package mirrors, and does not ask GitHub.
lab_source: "{{ lookup('ansible.builtin.env', 'LAB_SOURCE') or 'pypi' }}"
vault_newest_release_url: ""
# LAB_BINARY is the binary of lab_version only. A test that sets another vault_version gets that release from lab_source.
lab_uses_binary: "{{ lookup('ansible.builtin.env', 'LAB_BINARY') != '' and vault_version == lab_version }}"
vault_server_source: "{{ 'file' if lab_uses_binary else lab_source }}"
vault_server_file: "{{ lookup('ansible.builtin.env', 'LAB_BINARY') }}"
vault_server_checksum: "{{ lookup('ansible.builtin.pipe', lab_checkout ~ '/playbooks/lab/files/check-binary') if lab_uses_binary else '' }}"
