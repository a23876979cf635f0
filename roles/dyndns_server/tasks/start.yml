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

- name: Wait until the server uses its new certificate and rejects an unauthenticated request
  ansible.builtin.command:
    argv: ["{{ ansible_facts.egi_secrets_python }}", -I, "-",
           "{{ dyndns_server_name }}", "{{ dyndns_server_port }}", /etc/dyndns/server.crt]
    stdin: "{{ lookup('ansible.builtin.file', 'verify.py') }}"
  register: __dyndns_server_answer
  changed_when: false
  check_mode: false
  until: __dyndns_server_answer.rc == 0
  retries: 20
  delay: 1
  failed_when: false  # the last task fails, with the server's log
  when: not ansible_check_mode

- name: Explain an unexpected response
  when: not ansible_check_mode and __dyndns_server_answer.rc != 0
  block:
    - name: Read the log
      ansible.builtin.command:
        argv: [journalctl, --no-pager, --output=cat, --unit=dyndns.service, --unit=nginx.service, --lines=6]
      register: __dyndns_server_log
      changed_when: false

    - name: Report the response and the log
      ansible.builtin.fail:
        msg: >-
          The DynDNS server on {{ inventory_hostname }} should respond with 'badauth' and use the certificate in /etc/dyndns, but the result
          is: {{ __dyndns_server_answer.stdout_lines | join(', ') }}. Its log ends with:
          {{ __dyndns_server_log.stdout_lines | join(' | ') }}. Correct the cause, and run egi.secrets.deploy.dyndns again.
