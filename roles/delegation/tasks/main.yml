# hostvars renders the variables of a host with its own inventory_hostname. Setting them as facts keeps these values for the run.
- name: Resolve the SSH address of each target
  ansible.builtin.set_fact:  # noqa: var-naming[no-role-prefix] - Ansible's own variables
    ansible_host: "{{ hostvars[delegation_target].ansible_host | default(delegation_target) }}"
    ansible_port: "{{ hostvars[delegation_target].ansible_port | default(omit) }}"
  delegate_to: "{{ delegation_target }}"
  delegate_facts: true
  loop: "{{ delegation_targets }}"
  loop_control: { loop_var: delegation_target }
  run_once: true
