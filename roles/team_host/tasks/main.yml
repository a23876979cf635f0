- name: Validate the settings
  ansible.builtin.include_tasks: preflight.yml

- name: Continue without hosts that are down
  ansible.builtin.import_role:
    name: reachability

- name: Deploy the root password and the TLS keys
  ansible.builtin.import_tasks: deploy.yml
