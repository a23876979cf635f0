---
# Takes the lock, or renews it. Stops the run if another run has taken the lock since. That can happen if a task on a host takes
# longer than the lease, or if the controller was suspended. Operations renew the lock while they run: they read the registered result.
- name: Take the lock  # noqa: var-naming[no-role-prefix] - the role vault_config reads the result of the checkout
  egi.secrets.run_lock:
    lease: "{{ vault_cluster_lock_lease }}"
    kept: "{{ vault_cluster_lock.version if __vault_cluster_locked else 0 }}"
    required: "{{ vault_cluster_lock_required | egi.secrets.boolean }}"
    take_over: "{{ vault_cluster_lock_take_over }}"
    people: "{{ __vault_cluster_people }}"
    checkout: "{{ __vault_cluster_checkout | default('ignored') }}"  # `recorded` in a playbook that applies the inventory
  run_once: true
  register:
    vault_cluster_lock: _task.result
    # A renewal keeps the earlier result.
    vault_config_applied_inventory: >-
      _task.result.checkout | default(hostvars[inventory_hostname].vault_config_applied_inventory | default({}))
  # An urgent change that cannot disturb another run must not wait for one. If the login failed, the next task reports that.
  failed_when: _task.result is failed and not __vault_cluster_lock_if_free | default(false)
  changed_when: false  # the lock does not count as a change of the service
