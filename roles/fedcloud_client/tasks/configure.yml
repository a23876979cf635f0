- name: Create the directory of the corrections
  ansible.builtin.file:
    path: "{{ __fedcloud_client_packages }}/fedcloudclient_mend"
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Copy the corrections of the published client
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ __fedcloud_client_packages }}/{{ item }}"
    owner: root
    group: root
    mode: "0644"
  # nodes.py is first, because __init__.py imports it.
  loop: [fedcloudclient_mend/nodes.py, fedcloudclient_mend/__init__.py, fedcloudclient_mend/__main__.py, fedcloudclient_mend.pth]

- name: Select the installed version of the client
  ansible.builtin.file:
    path: "{{ __fedcloud_client_current }}"
    src: "{{ python_environment_home | basename }}"
    state: link
    follow: false
  when: __fedcloud_client_installed or not ansible_check_mode

- name: Write the settings and the command fedcloud
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - { src: profile.sh.j2, dest: "{{ __fedcloud_client_profile }}", mode: "0644" }
    - { src: fedcloud.j2, dest: /usr/local/bin/fedcloud, mode: "0755" }
  loop_control: { label: "{{ item.dest }}" }

- name: Copy the command secrets-for-vm
  ansible.builtin.copy:
    src: "{{ role_path | dirname | dirname }}/files/delivery/secrets-for-vm"
    dest: /usr/local/bin/secrets-for-vm
    owner: root
    group: root
    mode: "0755"

- name: Update the trusted CAs
  ansible.builtin.import_tasks: trust.yml

- name: Remove old environments
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ python_environment_others.files | map(attribute='path') }}"
