- name: Read the unseal bundle of the first node
  ansible.builtin.slurp:
    src: "{{ __migration_bundle }}"
    armor: false
  delegate_to: "{{ __migration_first }}"
  run_once: true
  register: migration_bundle
