- name: Install PostgreSQL
  egi.secrets.packages:
    names: [postgresql, time-daemon]

- name: Install nginx, without starting Debian's example site
  egi.secrets.packages:
    names: [nginx]
    start_services: false
  register: __dyndns_server_nginx_package

# Here and in prepare.yml, the tasks for the account, the owners and the key run only if this read shows a need.
- name: Read the service's account and the owner of its files
  egi.secrets.program_state:
    library: /usr/local/lib/dyndns
    user: dyndns
    owned: [/var/backups/dyndns]
    paths: [/etc/dyndns/secret-key]
  register: __dyndns_server_state

- name: Create the service's account
  ansible.builtin.include_tasks: account.yml
  when: __dyndns_server_state.account != __dyndns_server_account

- name: Install the program
  ansible.builtin.include_role:
    name: python_environment
  vars:
    python_environment_dir: "{{ dyndns_server_install_dir }}"
    python_environment_requirements: "{{ __dyndns_server_requirements }}"
    python_environment_cache_dir: "{{ dyndns_server_cache_dir }}"
    python_environment_source_packages: [nsupdate, django-referrer-policy]  # packages without wheels
