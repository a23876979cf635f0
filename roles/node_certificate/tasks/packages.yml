# A host that has its packages can be repaired while no Debian mirror can be reached.
- name: List the installed packages
  ansible.builtin.package_facts:
  failed_when: false  # it needs python3-apt, which the task below installs too

# Before the installation, which would start it with a default site on port 80.
- name: Mask the unit of Debian's nginx
  ansible.builtin.file:
    path: /etc/systemd/system/nginx.service
    src: /dev/null
    state: link
    follow: false
  when: __node_certificate_answers and 'nginx' not in ansible_facts.packages | default({})

- name: Install the missing packages
  ansible.builtin.apt:
    name: "{{ __node_certificate_packages }}"
    install_recommends: false
    update_cache: true  # a new host can have recent but empty package lists
  when: not ansible_check_mode and ansible_facts.packages | default({}) is not superset(__node_certificate_packages)
