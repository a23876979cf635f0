---
# For an urgent change that cannot disturb another run, and must not wait for one.
- name: Take the lock if it is free
  egi.secrets.run_lock:
    lease: "{{ vault_cluster_lock_lease }}"
    people: "{{ __vault_cluster_people }}"
  run_once: true
  register: vault_cluster_lock
  changed_when: false  # the lock does not count as a change of the service
  failed_when: false  # another run has it. If the login is the cause, the next task says so
