# Ansible exits with 4 whether or not another host has failed, so this also names the failed hosts.
- name: Report the hosts that have missed this run
  egi.secrets.show:
    msg: "{{ __reachability_report }}"
  run_once: true
  when: __reachability_report | length > 0

- name: Fail if a step has recorded a problem
  ansible.builtin.import_tasks: fail-at-end.yml
