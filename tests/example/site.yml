---
# The whole service, as the collection installs it.
- name: Secret management service
  ansible.builtin.import_playbook: egi.secrets.site

# One of its roles and one of its operations, in a playbook of your own.
- name: Free vault-ifca for work on its host
  hosts: vault
  become: true
  tasks:
    - name: Check that all members take part
      ansible.builtin.include_role:
        name: egi.secrets.vault_cluster
        tasks_from: require-all-members

    - name: Make vault-ifca step down
      egi.secrets.step_down:
        node: vault-ifca
      run_once: true
