# Creates the lab's hosts: images from Debian packages, a network, and a container with systemd and sshd for each host of the
# inventory. Also creates the keys that real sites already have: CA, certificates, SSH key, operators' PGP keys.
# Needs podman, runc and mmdebstrap (`make lab` installs them), and root or sudo. Run it again to add missing hosts and to
# start stopped ones. destroy.yml removes everything.
---
- name: Create the lab's keys, images and network
  hosts: localhost
  strategy: linear
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Validate LAB_NAME and LAB_SUBNET
      ansible.builtin.assert:
        that:
          - lab_name is match('^[a-z][a-z0-9]{0,11}$')
          - lab_subnet is match('^(\d{1,3}\.){2}\d{1,3}$')
        quiet: true
        fail_msg: >-
          LAB_NAME is '{{ lab_name }}', and must have up to twelve lower-case letters and digits, a letter first. LAB_SUBNET is
          '{{ lab_subnet }}', and must be the first three octets of a private network. Set them in the environment.

    - name: Validate LAB_BINARY
      ansible.builtin.command:
        argv: ["{{ playbook_dir }}/files/check-binary"]
      when: lookup('ansible.builtin.env', 'LAB_BINARY') != ''
      changed_when: false

    - name: Create the lab's keys
      ansible.builtin.include_tasks: tasks/keys.yml
      when: not __lab_has_keys | default(false)  # from a snapshot, or from an earlier run

    - name: Write the lab's settings
      ansible.builtin.include_tasks: tasks/settings.yml

    - name: Create the images of the lab's hosts
      ansible.builtin.include_tasks: tasks/images.yml
      vars:
        ansible_async_dir: "{{ lab_cache_dir }}/async"  # the default depends on HOME, which sudo may change
      when: not __lab_runs | default(false)

    - name: Raise the inotify limit for systemd
      ansible.builtin.include_tasks: tasks/inotify.yml
      when: not __lab_runs | default(false)

    - name: Create the lab's network
      ansible.builtin.include_tasks: tasks/network.yml
      when: not __lab_runs | default(false)

- name: Create the lab's hosts
  hosts: "{{ lookup('ansible.builtin.env', 'LAB_HOSTS', default='lab:!spare:!left_out') }}"  # some tests need fewer or more hosts
  strategy: linear
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Create the host's certificate
      ansible.builtin.include_tasks: tasks/certificate.yml
      when:
        - group_names | intersect(['dns', 'jobs']) | length == 0  # these hosts need no certificate
        - (lab_state_dir ~ '/next-image-' ~ inventory_hostname) is not file  # a snapshot has the certificates of its hosts

    - name: Create or start the host, and wait for its SSH server
      ansible.builtin.command:
        argv:
          - "{{ playbook_dir }}/files/start-host"
          - "{{ lab_resource }}"
          - "{{ inventory_hostname }}"
          - "{{ lab_ip }}"
          - "{{ lab_image }}:{{ lab_release }}-{{ lab_image_recipe }}"
          - "{{ lab_state_dir }}"
          - "{{ lab_time_zone }}"
          - "{{ inventory_hostname ~ '.' ~ lab_zone if lab_name_on_loopback else '' }}"
      environment: "{{ lab_environment }}"
      become: "{{ lab_become }}"
      changed_when: _task.result.stdout | length > 0

    - name: Add delay and loss between the sites  # noqa: run-once[task]
      ansible.builtin.command:
        argv: ["{{ playbook_dir }}/files/delay-sites", "on", "{{ lab_resource }}", "{{ lab_state_dir }}"]
      become: "{{ lab_become }}"
      when: lab_delay
      run_once: true
      changed_when: _task.result.stdout | length > 0
