---
- name: Check that no other operator has drained a site
  egi.secrets.site_hold:
    state: read
    by: "{{ __rolling_restart_holder }}"
    exclusive: true
  run_once: true
  register: rolling_restart_holds

- name: Copy the newest unseal bundle to the controller and all nodes
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: compare-bundles
    public: false
    rolespec_validate: false

- name: Install the release and write the configuration
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: prepare-restart
    public: false
  vars:
    __vault_server_with_checksum: false

# A server that does not respond may be restarting in a loop, and still needs its previous release for a rollback.
- name: Remove the rollback copies on nodes whose server responds
  ansible.builtin.file:
    path: "{{ __rolling_restart_profile.paths.previous_dir }}"
    state: absent
  changed_when: false  # the rollback copy is temporary
  when: __rolling_restart_server_answers and vault_server_state.has_previous_dir is not false

- name: Check that no member has an empty disk
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: refuse-empty-disk
    public: false
    rolespec_validate: false

- name: Start stopped servers, unseal sealed nodes, and end the maintenance of an interrupted run
  ansible.builtin.include_tasks: resume.yml
  when: __rolling_restart_decided.resume  # the same on all hosts

# All nodes are unsealed now. What this action refuses must stop the run before a restart has sealed a node.
- name: Check that the unseal bundle and the data of the nodes allow an unseal
  egi.secrets.unseal:
    bundle: "{{ vault_cluster_init.bundle }}"
  run_once: true

# Check this only now: a node that an interrupted run left stopped must be started first, because it is needed during the downtime.
- name: Check that no booked downtime begins during the restarts
  egi.secrets.site_hold:
    state: read
    duration: "{{ rolling_restart_hold }}"
  run_once: true

- name: Renew the lock
  ansible.builtin.import_role:
    name: vault_cluster
    tasks_from: lock
    public: false
    rolespec_validate: false

# The version of a stopped server is known only after its start.
- name: Check versions and free disk space again
  egi.secrets.validate:
    what: [cluster.restart]
    note: Stopped servers were started with their last version. No running server was restarted.
  run_once: true

- name: Find the standbys that cannot take over
  egi.secrets.takeover:
  run_once: true
  register: rolling_restart_takeover

- name: Check that the cluster stays available without one node
  egi.secrets.wait_until_healthy:
    restart: "{{ rolling_restart_takeover.repairs | first | default('') }}"
  run_once: true
