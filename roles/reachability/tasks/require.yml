- name: Find the hosts that are down
  ansible.builtin.import_tasks: main.yml

- name: Refuse to run while a host is down
  ansible.builtin.fail:
    msg: >-
      Nothing was changed, because SSH cannot reach {{ __reachability_down | join(', ') }}.
      {{ __reachability_why }} Run this playbook again when all hosts are reachable.
      If you cannot wait, see docs/runbooks/site-down.md#if-a-playbook-refuses.
  run_once: true
  when: __reachability_down | length > 0

# main.yml has turned any_errors_fatal off.
- name: Refuse to run after an error on a host
  ansible.builtin.fail:
    msg: >-
      Nothing was changed, because {{ __reachability_stopped | join(', ') }} failed. Correct the error above, and run this playbook again.
  run_once: true
  when: __reachability_stopped | length > 0
