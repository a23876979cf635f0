- name: Validate the settings
  ansible.builtin.include_tasks: preflight.yml

- name: Deploy Prometheus
  ansible.builtin.import_tasks: deploy.yml
