# Two tasks, because an unsupported host stops the run for all hosts, and a host that is down does not.
- name: Continue without hosts that are down
  ansible.builtin.import_tasks: main.yml

- name: Check that the host is supported
  egi.secrets.platform:
  register: __reachability_platform
  any_errors_fatal: true
