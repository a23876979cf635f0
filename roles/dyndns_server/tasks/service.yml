# nginx is reloaded in each run, which does not interrupt requests. It reports success even if it keeps its old configuration, as when
# a port is in use, so the host does not show whether a reload is needed.
- name: Start the services and the database dump timer, and restart changed units
  egi.secrets.units:
    units:
      - { name: dyndns.service, files: "{{ __dyndns_server_service_files }}" }
      - { name: nginx.service, state: reloaded, files: [/etc/systemd/system/nginx.service.d/dyndns.conf] }
      - { name: dyndns-dump.timer, run: "{{ __dyndns_server_first_dump }}" }

- name: Remove old versions of the program
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ python_environment_others.files | map(attribute='path') }}"
