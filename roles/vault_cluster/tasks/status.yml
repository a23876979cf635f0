---
# For a playbook of your own that has read the nodes with read-state.yml. It does not fail, but shows what could not be read.
- name: Compare the nodes' clocks with the controller's
  egi.secrets.clocks:
    timeout: 2
  run_once: true
  register: __vault_cluster_clocks
  failed_when: false  # the status shows the error

- name: Find out who holds the lock
  egi.secrets.run_lock:
    state: read
    people: "{{ __vault_cluster_people }}"
    timeout: 2
  run_once: true
  register: __vault_cluster_lock_result
  failed_when: false  # the access token may have expired
  when: vault_cluster_can_ask

- name: Combine the results of all hosts
  egi.secrets.status:
    clocks: "{{ __vault_cluster_clocks | combine({'exception': omit}) }}"
    lock: "{{ __vault_cluster_lock_result | combine({'exception': omit}) }}"
  run_once: true
  register: vault_cluster_status
