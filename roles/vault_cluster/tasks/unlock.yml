---
# Also runs after a failure, and never fails itself: a lock that cannot be released expires.
- name: Release the lock
  egi.secrets.run_lock:
    state: released
    lease: "{{ vault_cluster_lock_lease }}"
  run_once: true
  register: vault_cluster_lock
  changed_when: false  # the lock does not count as a change of the service
  when: __vault_cluster_locked
