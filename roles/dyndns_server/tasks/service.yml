# The unit copies the stamp at its start. So an interrupted run, which wrote files without a restart, is completed by the next.
- name: Check whether the service runs with the current files
  ansible.builtin.command:
    argv: [cmp, --silent, /usr/local/lib/dyndns/stamp, /run/dyndns/stamp]
  register: __dyndns_server_stamp_check
  changed_when: false
  failed_when: false  # without the second file, the service was never started
  check_mode: false

- name: Start the service
  ansible.builtin.systemd_service:
    name: dyndns.service
    enabled: true
    state: "{{ 'started' if __dyndns_server_stamp_check.rc == 0 else 'restarted' }}"
    daemon_reload: "{{ __dyndns_server_stamp_check.rc != 0 }}"
  when: not ansible_check_mode

# In each run, for the same reason. A reload does not interrupt requests.
- name: Start nginx, or reload its configuration and certificate
  ansible.builtin.systemd_service:
    name: nginx.service
    enabled: true
    state: "{{ 'reloaded' if __dyndns_server_stamp_check.rc == 0 else 'restarted' }}"
  changed_when: __dyndns_server_stamp_check.rc != 0 or __dyndns_server_tls is changed or __dyndns_server_nginx is changed
  when: not ansible_check_mode

- name: Start the daily dump of the database
  ansible.builtin.systemd_service:
    name: dyndns-dump.timer
    enabled: true
    state: started
  when: not ansible_check_mode

- name: Remove old versions of the program
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ python_environment_others.files | map(attribute='path') }}"
