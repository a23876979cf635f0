- name: Compare every secret with the snapshot, and wait until all nodes vote
  egi.secrets.migration:
    step: prove
    bundle: "{{ migration_converted.bundle }}"
    snapshot: "{{ migration_snapshot_file }}"
    read_all: "{{ not migration_is_real }}"
  run_once: true
  register: migration_proof

- name: Check that the old service has not changed since the snapshot
  egi.secrets.migration:
    step: check_old_unchanged
    members: "{{ __migration_old_up }}"
    ca_file: "{{ migration_old_ca_file }}"
    snapshot: "{{ migration_snapshot_file }}"
  run_once: true
  when: migration_is_real

- name: Print the proof
  egi.secrets.show:
    msg: ["{{ migration_proof.message }}", "{{ migration_converted.message }}"]
  run_once: true
