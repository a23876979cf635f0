- name: Write the corrections, the settings and the command
  egi.secrets.host_files:
    files:
      - {path: "{{ __fedcloud_client_packages }}/fedcloudclient_mend", state: directory}
      - path: "{{ __fedcloud_client_packages }}/fedcloudclient_mend/__init__.py"
        content: "{{ lookup('ansible.builtin.file', 'fedcloudclient_mend/__init__.py') }}"
      - path: "{{ __fedcloud_client_packages }}/fedcloudclient_mend/__main__.py"
        content: "{{ lookup('ansible.builtin.file', 'fedcloudclient_mend/__main__.py') }}"
      - path: "{{ __fedcloud_client_packages }}/fedcloudclient_mend.pth"
        content: "{{ lookup('ansible.builtin.file', 'fedcloudclient_mend.pth') }}"
      - {path: "{{ __fedcloud_client_current }}", state: link, target: "{{ python_environment_home | basename }}"}
      - path: "{{ __fedcloud_client_profile }}"
        content: "{{ lookup('ansible.builtin.template', 'profile.sh.j2') }}"
      - path: /usr/local/bin/fedcloud
        content: "{{ lookup('ansible.builtin.template', 'fedcloud.j2') }}"
        mode: "0755"
      - path: /usr/local/bin/secrets-for-vm
        content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../files/delivery/secrets-for-vm') }}\n"
        mode: "0755"
  when: __fedcloud_client_installed or not ansible_check_mode

- name: Update the trusted CAs
  ansible.builtin.import_tasks: trust.yml

- name: Remove old environments
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ python_environment_others.files | map(attribute='path') }}"
