# Downloads and verifies the server's binary for the integration tests, on the controller only.
---
- name: Download the server's binary for the integration tests
  hosts: vault[0]
  strategy: linear
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    project_dir: "{{ ansible_config_file | dirname }}"
    # All runs share the binary, so LAB_VERSION and LAB_BINARY must not change it.
    vault_version: "{{ lab_tested_version }}"
    lab_uses_binary: false
  tasks:
    - name: Download and verify the release
      ansible.builtin.import_role:
        name: vault_server
        tasks_from: download-release

    - name: Create the directory for the tests
      ansible.builtin.file:
        path: "{{ project_dir }}/.cache/openbao"
        state: directory
        mode: "0700"

    - name: Link the binary to the path that the tests use
      ansible.builtin.file:
        src: "{{ vault_server_release.path }}"
        dest: "{{ project_dir }}/.cache/openbao/bao"
        state: hard
        mode: "0755"
        force: true
