# Lets the run continue, and fail at the end of the whole playbook. __reachability_problems: a list of messages, which may be empty.
- name: Record problems for the end of the run
  ansible.builtin.set_fact:
    __reachability_recorded: "{{ __reachability_recorded | default([]) + __reachability_problems }}"
  when: __reachability_problems | length > 0
