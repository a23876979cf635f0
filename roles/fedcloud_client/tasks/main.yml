- name: Validate the settings
  ansible.builtin.import_tasks: preflight.yml

- name: Install the client
  ansible.builtin.include_role:
    name: python_environment
  vars:
    python_environment_dir: "{{ fedcloud_client_install_dir }}"
    python_environment_requirements: "{{ __fedcloud_client_requirements }}"
    python_environment_older_requirements: "{{ __fedcloud_client_requirements | dirname }}/requirements-secret.txt"
    python_environment_cache_dir: "{{ fedcloud_client_cache_dir }}"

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

# With a subcommand after it, `fedcloud --help` loads all of EGI's client, if that is installed.
- name: Test the fedcloud command as an unprivileged user
  ansible.builtin.command:
    argv: [runuser, -u, nobody, --, env, HOME=/nonexistent, sh, -ec,
           /usr/local/bin/fedcloud secret --help; /usr/local/bin/fedcloud --help site]
    chdir: /
  changed_when: false

- name: Connect to the service from the VM
  ansible.builtin.uri:
    url: "{{ fedcloud_client_endpoint }}/v1/sys/health"
    ca_path: /etc/ssl/certs/ca-certificates.crt
    status_code: [200, 429, 472, 473, 501, 503]  # also sealed: this only checks the connection and the certificate
    timeout: 10
  when:
    - fedcloud_client_verify_service | egi.secrets.boolean
    - not ansible_check_mode
