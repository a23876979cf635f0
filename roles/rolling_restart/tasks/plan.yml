---
- name: Find the nodes with a pending restart
  egi.secrets.plan_restarts:
  run_once: true
  register: __rolling_restart_pending

- name: Take a snapshot and test it
  ansible.builtin.include_role:
    name: vault_cluster
    tasks_from: snapshot
  vars:
    vault_cluster_proof_binary: "{{ vault_server_release.path }}"
    # The version that wrote the data: an older server cannot read it.
    vault_cluster_snapshot_label: "before-restart-of-{{ __rolling_restart_pending.newest }}"
  run_once: true
  when: __rolling_restart_pending.order | length > 0

# Do this after the snapshot, because the generic names may have moved while it was taken.
- name: Read where the generic names point
  ansible.builtin.import_role:
    name: endpoint_failover
    tasks_from: read-status
    public: false

- name: Decide on the order of the restarts
  egi.secrets.plan_restarts:
    show: true
  run_once: true
  register: rolling_restart_plan

# While a standby cannot take over, only its repair is possible. Each site is checked again at its turn.
- name: Check that each site can be drained, before the first restart
  egi.secrets.check_drain:
    site: "{{ hostvars[item].site_name }}"
  loop: "{{ rolling_restart_plan.order[:1] if rolling_restart_takeover.repairs else rolling_restart_plan.order }}"
  loop_control: { break_when: [_task.result is failed] }
  run_once: true
  # Check mode has not ended the hold of an interrupted run.
  when: not (ansible_check_mode and __rolling_restart_decided.own_holds)
