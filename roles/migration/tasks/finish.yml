- name: Read the unseal bundle
  ansible.builtin.import_tasks: read-bundle.yml

- name: Save the unseal bundle on this controller
  ansible.builtin.copy:
    content: "{{ migration_bundle.content }}"
    dest: "{{ vault_cluster_bundle_file | expanduser | realpath }}"
    mode: "0600"
    force: false
  delegate_to: localhost
  become: false
  run_once: true

- name: Discard the old unseal keys
  ansible.builtin.import_tasks: forget-keys.yml

- name: Start recording legacy logins
  ansible.builtin.import_tasks: watch.yml
  vars:
    migration_moved: "{{ migration_record.moved }}"
