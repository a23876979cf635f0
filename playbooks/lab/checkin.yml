# Installs the lab's replacement for EGI Check-in: an OpenID provider with accounts for the lab's users. Needs the host from
# create.yml. The controller downloads packages from npm, once for each version. Each run restores the accounts and
# entitlements of the inventory.
---
- name: Install the lab's Check-in
  hosts: checkin
  strategy: linear
  become: true
  gather_facts: false
  tasks:
    # The credentials stay on the controller, in .lab. The host gets only their hashes.
    - name: Create missing credentials
      ansible.builtin.command:
        argv: ["{{ playbook_dir }}/files/checkin/make-credentials", "{{ lab_state_dir }}/checkin"]
        stdin: "{{ lab_people | to_json }}"
      delegate_to: localhost
      become: false
      vars:
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      register: checkin_credentials
      changed_when: (checkin_credentials.stdout | from_json).changed
      check_mode: false
      no_log: "{{ hide_secrets }}"

    - name: Install Node.js and the provider's packages
      ansible.builtin.import_tasks: tasks/checkin/runtime.yml

    - name: Write the provider's program and configuration
      ansible.builtin.import_tasks: tasks/checkin/configure.yml

    - name: Start the provider
      ansible.builtin.import_tasks: tasks/checkin/service.yml
