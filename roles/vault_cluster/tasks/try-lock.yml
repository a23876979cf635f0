---
# For an urgent change that cannot disturb another run, and must not wait for one.
- name: Take the lock if it is free
  egi.secrets.run_lock:
    lease: "{{ vault_cluster_lock_lease }}"
    people: "{{ __vault_cluster_people }}"
  run_once: true
  register: vault_cluster_lock
  changed_when: false  # the lock does not count as a change of the service
  failed_when: false  # another run may hold the lock. If the login failed, the next task reports that
