# For a new host, or one that has lost its release. It starts with vault_version. Changes nothing.
# A restore and a recovery of the quorum set __vault_server_restoring, because a faulty release must not stop them.

# The next check needs the other members, and a later run does not repeat it once a release is installed.
- name: Check that --limit excludes no member if a host is new
  ansible.builtin.import_tasks: refuse-limit-with-empty-disk.yml
  when: ansible_limit is defined and vault_server_state.versions.current is none

- name: Check that a new host can join with this release
  egi.secrets.validate:
    what: "{{ 'cluster.versions' if __vault_server_restoring | default(false) else 'cluster.join' }}"
    note: Nothing was changed.
  any_errors_fatal: true

# Once this host runs the release, upgrade_cluster does not test it.
- name: Test a release that no member runs yet
  ansible.builtin.include_role:
    name: vault_config
    tasks_from: try-release
  vars:
    __vault_config_try_before: installation
  when: vault_version not in __vault_server_releases_in_use and not __vault_server_restoring | default(false)
