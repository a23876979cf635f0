- name: Check the inventory, the host and the release
  ansible.builtin.include_tasks: preflight.yml

- name: Deploy the server
  ansible.builtin.import_tasks: deploy.yml
