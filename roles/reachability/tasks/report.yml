# Ansible exits with 4 whether or not another host has failed, so this also names the failed hosts.
- name: Report the hosts that have missed this run
  egi.secrets.show:
    msg: >-
      NOT REACHED: {{ __reachability_down | join(', ') }}. {{ __reachability_then | default(__reachability_run_site) }}
      See docs/runbooks/site-down.md.
  run_once: true
  when: __reachability_down | length > 0

- name: Report the hosts that have not finished this run
  egi.secrets.show:
    msg: "NOT FINISHED: {{ __reachability_stopped | join(', ') }}. Correct the errors above, and run this playbook again."
  run_once: true
  when: __reachability_stopped | length > 0 and not ansible_check_mode  # check mode ends early on a new host
