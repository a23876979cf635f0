# Ends a playbook with the problems that fail-later.yml has recorded.
- name: Report the problems that would fail a real run
  egi.secrets.show:
    msg: "{{ ['Without --check, this run would fail at its end:'] + __reachability_failures }}"
  run_once: true
  when: ansible_check_mode and __reachability_failures | length > 0

- name: Fail because of problems that did not stop the other steps
  ansible.builtin.fail:
    msg: "{{ __reachability_failures | join('\n') }}"
  run_once: true
  when: not ansible_check_mode and __reachability_failures | length > 0
