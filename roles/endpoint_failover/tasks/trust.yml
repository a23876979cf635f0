- name: Write the checker's CA files
  egi.secrets.host_files:
    files: "{{ __endpoint_failover_ca_files }}"
  register: __endpoint_failover_ca_files_written

- name: Start the checker with the new files
  ansible.builtin.include_tasks: start-run.yml
  when: __endpoint_failover_ca_files_written is changed and not ansible_check_mode
