- name: Find the hosts that can be reached
  egi.secrets.connect:
  vars: { ansible_ssh_retries: 0 }
  register: reachability_contact
  any_errors_fatal: false
  failed_when: false  # the tasks that need sudo report that it does not work
  ignore_unreachable: true
