---
# A server that does not respond may be restarting in a loop, and still needs its previous release for a rollback.
- name: Remove the rollback copies on nodes whose server responds
  ansible.builtin.file:
    path: "{{ (vault_product | egi.secrets.product_profile).paths.previous_dir }}"
    state: absent
  changed_when: false  # the rollback copy is temporary
  when: __rolling_restart_server_answers

- name: Check that no member has an empty disk
  ansible.builtin.import_role:
    name: vault_server
    tasks_from: refuse-empty-disk
    public: false
    rolespec_validate: false

- name: Start servers that are stopped, do not respond, or have sealed themselves
  ansible.builtin.include_tasks: start-servers.yml
  when: not __rolling_restart_server_answers or vault_server_state.sealed_itself

- name: Unseal sealed nodes, or end the run for the next operator
  ansible.builtin.import_tasks: unseal.yml

- name: Wait for the node that an interrupted run was restarting, and end its site's maintenance
  ansible.builtin.include_tasks: end-own-holds.yml
  when: __rolling_restart_decided.own_holds | length > 0
