# Derived values. Do not set them in the inventory.
__recovery_profile: "{{ vault_product | egi.secrets.product_profile }}"
__recovery_config_dir: "{{ __recovery_profile.paths.config_dir }}"
__recovery_data_dir: "{{ vault_server_data_dir | default(__recovery_profile.paths.data_dir) }}"

# A restore. plugins/module_utils/node/restore_marker.py explains the marker and the record.
__recovery_first_node: "{{ groups['vault'] | map('extract', hostvars) | egi.secrets.first_candidate }}"
__recovery_unfinished: "{{ hostvars[__recovery_first_node].vault_server_state.restore }}"
# A module on the controller would resolve a relative path in the collection's directory.
__recovery_controller_dir: "{{ vault_cluster_bundle_file | expanduser | realpath | dirname }}"
__recovery_opened_dir: "{{ __recovery_controller_dir }}/restore"
__recovery_backup: "{{ __recovery_controller_dir ~ '/' ~ __recovery_newest.name if backup == 'newest' else backup }}"
__recovery_marker: "{{ __recovery_config_dir }}/restore-in-progress"
__recovery_snapshot: "{{ __recovery_config_dir }}/restore.snap"
# It outlasts the restore. The backup may lack a key that was generated later, and a deployment must not replace that key unasked.
__recovery_after_restore: { path: "{{ __recovery_config_dir }}/after-restore", content: "", mode: "0644" }
__recovery_record:
  format: 1
  id: "{{ __recovery_plan.restore_id }}"
  backup: "{{ __recovery_opened.sha256 }}"
  bundle_id: "{{ __recovery_opened.bundle_id }}"
__recovery_record_files:
  - { path: "{{ __recovery_data_dir }}/restore.json", content: "{{ __recovery_record | to_json }}\n" }
  - { path: "{{ __recovery_config_dir }}/restore.json", content: "{{ __recovery_record | to_json }}\n" }
