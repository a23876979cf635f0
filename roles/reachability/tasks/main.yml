- name: Test the SSH connection
  egi.secrets.connect:
  register: __reachability_contact
  any_errors_fatal: false
  when: __reachability_contact is undefined or __reachability_contact is unreachable
