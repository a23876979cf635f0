- name: Look for nginx
  egi.secrets.packages:
    names: [nginx]
  check_mode: true
  register: __node_certificate_nginx
  changed_when: false
  when: __node_certificate_answers

# Do this before the installation, which would start nginx with a default site on port 80.
- name: Mask the unit of Debian's nginx
  ansible.builtin.file:
    path: /etc/systemd/system/nginx.service
    src: /dev/null
    state: link
    follow: false
  when: __node_certificate_answers and 'nginx' in __node_certificate_nginx.missing

- name: Install the missing packages
  egi.secrets.packages:
    names: "{{ __node_certificate_packages }}"
