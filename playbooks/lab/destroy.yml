# Removes everything that create.yml created on this machine: containers, network, keys, and images that no other lab uses. The
# archives of the images stay in .cache/lab; `make clean` removes them.
---
- name: Remove the lab
  hosts: localhost
  strategy: linear
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Remove the lab's hosts, network and images
      ansible.builtin.command:
        argv: ["{{ playbook_dir }}/files/remove-lab", "{{ lab_resource }}", "{{ lab_image }}", "{{ lab_state_dir }}"]
      environment:
        LAB_KEEP_IMAGES: "{{ lookup('ansible.builtin.env', 'LAB_KEEP_IMAGES') }}"
      become: "{{ lab_become }}"
      changed_when: _task.result.stdout | length > 0

    - name: Remove the lab's keys
      ansible.builtin.file:
        path: "{{ lab_state_dir }}"
        state: absent
      become: "{{ lab_become }}"
