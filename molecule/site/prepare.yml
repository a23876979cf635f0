---
- name: Install the test identity provider, in place of EGI Check-in
  ansible.builtin.import_playbook: egi.secrets.lab.checkin
