# Every preflight imports this file, so a host that has passed skips only one task.
- name: Check the connection and the host, once in a run
  ansible.builtin.include_tasks: check-host-now.yml
  when: >-
    reachability_contact is undefined or reachability_contact is unreachable
    or __reachability_platform.deployed is undefined or ansible_facts.egi_secrets_python is undefined
