- name: Continue without hosts that are down
  ansible.builtin.import_tasks: main.yml

- name: Check that the host is supported
  egi.secrets.platform:
  register: __reachability_platform
  any_errors_fatal: true
  when: __reachability_platform is undefined or __reachability_platform is failed or ansible_facts.egi_secrets_python is undefined
