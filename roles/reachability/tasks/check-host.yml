- name: Continue without hosts that are down
  ansible.builtin.import_tasks: main.yml

# Once in a run. A result with a message has not passed, even if the task that has registered it did not fail.
- name: Check that the host is supported
  egi.secrets.platform:
  register: __reachability_platform
  any_errors_fatal: true
  when: __reachability_platform is undefined or __reachability_platform.msg is defined or ansible_facts.egi_secrets_python is undefined
