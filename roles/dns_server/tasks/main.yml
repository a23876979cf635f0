- name: Validate the settings, and read the state of the host
  ansible.builtin.include_tasks: preflight.yml

- name: Deploy the DNS server
  ansible.builtin.import_tasks: deploy.yml
