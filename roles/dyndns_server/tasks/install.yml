# A host that has its packages can be repaired while no Debian mirror can be reached.
- name: List the installed packages
  ansible.builtin.package_facts:
  failed_when: false  # it needs python3-apt, which the next task installs too

- name: Install PostgreSQL
  ansible.builtin.apt:
    name: postgresql
    update_cache: true  # always: a new host can have recent but empty package lists
    install_recommends: false
  when: ansible_facts.packages.postgresql is not defined

- name: Install nginx, without starting Debian's example site
  ansible.builtin.apt:
    name: nginx
    update_cache: true
    install_recommends: false
    policy_rc_d: 101
  when: ansible_facts.packages.nginx is not defined

- name: Create the service's user
  ansible.builtin.user:
    name: dyndns
    comment: DynDNS service
    system: true
    shell: /usr/sbin/nologin
    home: /nonexistent
    create_home: false
    password_lock: true

- name: Install the program
  ansible.builtin.include_role:
    name: python_environment
  vars:
    python_environment_dir: "{{ dyndns_server_install_dir }}"
    python_environment_requirements: "{{ __dyndns_server_requirements }}"
    python_environment_cache_dir: "{{ dyndns_server_cache_dir }}"
    python_environment_source_packages: [nsupdate, django-referrer-policy]  # packages without wheels
