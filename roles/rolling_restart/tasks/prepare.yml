---
- name: Read which sites are in maintenance
  egi.secrets.site_hold:
    state: read
  run_once: true
  register: rolling_restart_holds

- name: Refuse to restart nodes while another operator has drained a site
  ansible.builtin.fail:
    msg: >-
      {{ item.key }} is held by {{ item.value.by or 'somebody' }} ({{ item.value.why or 'no reason given' }}). The cluster could lose that
      site and another node at the same time. Nothing was changed. Ask the operator, or release the site first:
      egi.secrets.operate.restore_site -e site={{ item.key }}
  loop: "{{ __rolling_restart_decided.other_holds | dict2items }}"
  loop_control: { label: "{{ item.key }}" }
  run_once: true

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

- name: Start stopped servers, and unseal sealed nodes
  ansible.builtin.import_tasks: finish-interrupted-run.yml

# Check this only now: a node that an interrupted run left stopped must be started first, because it is needed during the downtime.
- name: Refuse to restart nodes shortly before a booked downtime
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

- name: Read the state of the nodes again, if one was stopped or sealed
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: read-state
    rolespec_validate: false
  when: __rolling_restart_decided.read_again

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
