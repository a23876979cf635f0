- name: Test the SSH connection
  egi.secrets.connect:
  register: reachability_contact
  any_errors_fatal: false
  when: reachability_contact is undefined or reachability_contact is unreachable
