- name: Wait until the move or the rehearsal has made the new shares, for an hour
  ansible.builtin.wait_for:
    path: "{{ __migration_bundle }}"
    timeout: 3600
  delegate_to: "{{ __migration_first }}"
  run_once: true

# It is not kept on this controller, since the keys of a rehearsal would be in the way later.
- name: Read the unseal bundle
  ansible.builtin.import_tasks: read-bundle.yml

- name: Submit your shares, and wait for those of the other operators
  egi.secrets.migration:
    step: unseal
    bundle: "{{ migration_bundle.content | b64decode }}"
    wait: "{{ migration_wait | egi.secrets.integer }}"
  run_once: true
