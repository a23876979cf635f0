- name: Check the host's version of Python
  egi.secrets.platform:
    requires: []
    python: "{{ '3.9' if python_environment_older_requirements else '3.11' }}"

# These values determine which wheels can be installed.
- name: Read the versions of Python and glibc, and the machine type
  ansible.builtin.command:
    argv:
      - "{{ ansible_facts.egi_secrets_python }}"
      - -I
      - -c
      - import platform as p; print(".".join(p.python_version_tuple()[:2]), p.machine(), p.libc_ver()[1].split(".")[1])
  register: __python_environment_platform
  changed_when: false
  check_mode: false

- name: Choose a directory for these versions and these packages
  ansible.builtin.set_fact:
    python_environment_python: "{{ __python_environment_platform.stdout.split() | first }}"
    python_environment_home: "{{ python_environment_dir }}/{{ (__python_environment_versions | hash('sha256'))[:12] }}"
  vars:
    __python_environment_versions: >-
      {{ lookup('ansible.builtin.file', __python_environment_requirements) ~ __python_environment_platform.stdout }}

- name: Create the directory of all environments
  ansible.builtin.file:
    path: "{{ python_environment_dir }}"
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Find other environments, which the caller removes when they are no longer used
  ansible.builtin.find:
    paths: "{{ python_environment_dir }}"
    file_type: directory
    excludes: "{{ python_environment_home | basename }}"
  register: python_environment_others

- name: Check whether the environment is complete and readable by all users
  ansible.builtin.command:
    argv: [runuser, -u, nobody, --, test, -e, "{{ python_environment_home }}/complete"]
  register: python_environment_check
  changed_when: python_environment_check.rc != 0  # so check mode shows the installation
  failed_when: false  # the next task installs it
  check_mode: false

- name: Install the packages
  ansible.builtin.include_tasks: install.yml
  vars:
    __python_environment_tarball: >-
      {{ python_environment_cache_dir | expanduser | realpath }}/packages-{{ python_environment_home | basename }}.tar
  when: python_environment_check is changed and not ansible_check_mode
