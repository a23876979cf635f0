---
# The first play of playbooks/operate/replace_site.yml. With any_errors_fatal, an unreachable host would end the play.
- name: Find the hosts that can be reached
  ansible.builtin.import_role:
    name: reachability
    tasks_from: find
  become: false  # so that an error of sudo ends the run in the next task

- name: Check that the hosts are supported
  egi.secrets.platform:
  when: __reachability_contact is reachable
  any_errors_fatal: true

- name: Read the state of the hosts
  ansible.builtin.include_role:
    name: vault_server
    tasks_from: read-state
    apply: { ignore_unreachable: true }
  when: __reachability_contact is reachable

- name: Group the hosts that can be reached
  ansible.builtin.group_by:
    key: reached
  changed_when: false
  when: vault_server_state is defined

- name: Check that at least one host can be reached
  ansible.builtin.assert:
    that: groups['reached'] | default([]) | length > 0
    fail_msg: No host of the group vault can be reached by SSH. Nothing was changed.
    quiet: true
  run_once: true
