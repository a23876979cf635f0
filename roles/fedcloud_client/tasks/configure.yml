- name: Write the client's packages, and select this environment
  egi.secrets.host_files:
    files: "{{ __fedcloud_client_files + [current] }}"
  vars:
    current: { path: "{{ __fedcloud_client_current | normpath }}", state: link, target: "{{ python_environment_home | basename }}" }
  when: __fedcloud_client_installed or not ansible_check_mode

# Users cannot write the bytecode, so each of their commands would compile the package again. Only changed files are listed.
- name: Compile the packages
  ansible.builtin.shell:
    cmd: >-
      umask 022 && {{ (python_environment_home ~ '/bin/python') | quote }} -I -m compileall
      {{ (__fedcloud_client_packages ~ '/egi_secrets_client') | quote }}
      {{ (__fedcloud_client_packages ~ '/fedcloudclient_mend') | quote }}
  changed_when: "'Compiling' in _task.result.stdout"

- name: Write the settings, and the commands fedcloud and secrets-for-vm
  egi.secrets.host_files:
    files:
      - path: "{{ __fedcloud_client_profile }}"
        content: "{{ lookup('ansible.builtin.template', 'profile.sh.j2') }}"
      - path: /etc/default/fedcloud
        content: |
          fedcloud_environment={{ __fedcloud_client_current | quote }}
      - path: /usr/local/bin/fedcloud
        content: "{{ lookup('ansible.builtin.file', 'fedcloud', rstrip=false) }}"
        mode: "0755"
      - path: /usr/local/bin/secrets-for-vm
        content: "{{ lookup('ansible.builtin.file', role_path | dirname | dirname ~ '/files/delivery/secrets-for-vm', rstrip=false) }}"
        mode: "0755"

- name: Update the trusted CAs
  ansible.builtin.import_tasks: trust.yml

- name: Remove old environments
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ python_environment_others.files | map(attribute='path') }}"
