# The callers have checked that the data is a copy, or have kept it elsewhere. The audit log stays.
- name: Stop the server
  ansible.builtin.systemd_service:
    name: "{{ __migration_profile.unit }}"
    state: stopped
  failed_when: _task.result is failed and 'not find' not in _task.result.msg | default('')

- name: Delete the copy and its unseal bundle
  ansible.builtin.shell:
    cmd: |
      set -e
      rm --force --verbose {{ __migration_bundle | quote }}
      test ! -d {{ __migration_data_dir | quote }} || find {{ __migration_data_dir | quote }} -mindepth 1 -print -delete
      systemctl reset-failed {{ __migration_profile.unit }} || true  # the unit allows five starts in five minutes
  changed_when: _task.result.stdout | length > 0
