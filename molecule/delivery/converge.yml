---
- name: Install the EGI client on the user's VM
  ansible.builtin.import_playbook: egi.secrets.deploy.client
  vars:
    fedcloud_client_verify_service: false  # the service's generic name has no DNS server here
