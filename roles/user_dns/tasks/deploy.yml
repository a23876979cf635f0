- name: Install nsupdate.info as the role dyndns_server does, with the app for users
  vars:
    dyndns_server_name: "{{ user_dns_name }}"
    dyndns_server_port: "{{ user_dns_port }}"
    dyndns_server_certificate_file: "{{ user_dns_certificate_file }}"
    dyndns_server_key_file: "{{ user_dns_key_file }}"
    dyndns_server_rate_limit_exempt: "{{ user_dns_rate_limit_exempt }}"
    dyndns_server_cache_dir: "{{ user_dns_cache_dir }}"
    __dyndns_server_requirements: "{{ __user_dns_files }}/requirements.txt"
    __dyndns_server_rate: 10
    __dyndns_server_locations: "{{ __user_dns_locations }}"
    __dyndns_server_service_files:
      [/etc/systemd/system/dyndns.service, /usr/local/lib/dyndns, /etc/dyndns/settings.json, /opt/dyndns/current]
    __dyndns_server_first_dump: never  # the last task of this file creates the first dump
  block:
    - name: Install the packages, the program, the units and the certificate
      ansible.builtin.import_role:
        name: dyndns_server
        tasks_from: install

    - name: Write the app, its settings and its jobs
      ansible.builtin.import_tasks: configure.yml

    - name: Create the database
      ansible.builtin.import_role:
        name: dyndns_server
        tasks_from: database

    - name: Copy the list of blocked users from the cluster, before a new host serves users
      ansible.builtin.import_tasks: copy-blocks.yml

    - name: Start the services, and verify the server's response and certificate
      ansible.builtin.import_role:
        name: dyndns_server
        tasks_from: start

- name: Limit connections for each client address
  ansible.builtin.include_role:
    name: connection_limit
  vars:
    connection_limit_service: dyndns
    connection_limit_port: "{{ user_dns_port }}"
    connection_limit_exempt: "{{ user_dns_rate_limit_exempt }}"

- name: Start the timers
  egi.secrets.units:
    units: [{ name: user-dns-repair.timer }, { name: user-dns-status.timer }]

- name: Apply the user blocks, and write missing records to DNS
  ansible.builtin.import_tasks: repair.yml

- name: Test the copy of the dumps
  ansible.builtin.include_role:
    name: backup
    tasks_from: test-copy
  vars:
    __backup_copy:  # noqa: var-naming[no-role-prefix] - for the role that this task includes
      command: [/usr/local/sbin/user-dns-dump, --test-copy]
      destination: "{{ user_dns_copy_to }}"
  when: not ansible_check_mode

# The dump runs each time, so that the status is correct as soon as a broken destination is repaired.
- name: Copy a dump off the host, and run the other jobs
  egi.secrets.units:
    units:
      - { name: dyndns-dump.timer, run: always }
      - { name: user-dns-repair.timer, run: "{{ 'never' if __user_dns_outage else 'once' }}" }
      - { name: user-dns-status.timer, run: always }
