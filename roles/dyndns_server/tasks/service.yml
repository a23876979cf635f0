# A handler would be lost if the run is interrupted after it has written the files.
- name: Find services whose files have changed since their start
  ansible.builtin.shell:
    cmd: |
      {% for unit, files in __dyndns_server_service_files.items() %}
      started=$(systemctl show --timestamp=us+utc --property=ExecMainStartTimestamp --value {{ unit }})
      newer=$(find {{ files | join(' ') }} -newermt "$started") || exit
      [ -z "$newer" ] || echo {{ unit }}
      {% endfor %}
  register: __dyndns_server_outdated
  changed_when: false

- name: Start the services, or restart those with changed files
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    enabled: true
    state: "{{ 'restarted' if item in __dyndns_server_outdated.stdout_lines else 'started' }}"
    daemon_reload: true
  loop: "{{ __dyndns_server_service_files | list }}"
  when: not ansible_check_mode

# In each run, for the same reason. A reload does not interrupt requests.
- name: Reload the configuration and the certificate of nginx
  ansible.builtin.systemd_service:
    name: nginx.service
    state: reloaded
  changed_when: __dyndns_server_tls is changed or __dyndns_server_nginx is changed
  when: not ansible_check_mode

- name: Start the timer that dumps the database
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
