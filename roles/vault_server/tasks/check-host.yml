- name: Reach the host, or continue without it
  ansible.builtin.raw: "true"
  changed_when: false
  check_mode: false

- name: Check that the host is supported
  egi.secrets.platform:
  any_errors_fatal: true

- name: Check that the host has no other server
  ansible.builtin.import_tasks: check-identity.yml
