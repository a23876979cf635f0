# The survey. The other files are steps of playbooks/migrate/.
- name: List what the inventory declares
  ansible.builtin.import_role:
    name: vault_config
    tasks_from: declare-objects

- name: Check that the old hosts are in the inventory
  ansible.builtin.import_tasks: require-old-hosts.yml
  when: not __migration_from_snapshot

- name: Resolve the address of the first node
  ansible.builtin.import_role:
    name: delegation
  vars:
    delegation_targets: ["{{ __migration_first }}"]

- name: Test the SSH connection to the first node
  egi.secrets.connect:
  delegate_to: "{{ __migration_first }}"
  run_once: true
  when: __migration_from_snapshot

- name: Survey the old service
  egi.secrets.survey_old_service:
    from_snapshot: "{{ __migration_from_snapshot }}"
    members: "{{ __migration_old }}"
    down: "{{ migration_old_hosts_down }}"
    ca_file: "{{ migration_old_ca_file }}"
    target: "{{ __migration_target }}"
  delegate_to: "{{ __migration_first }}"
  run_once: true
  register: migration_survey

- name: Print the survey
  egi.secrets.show:
    msg: "{{ migration_survey.report }}"
  run_once: true
