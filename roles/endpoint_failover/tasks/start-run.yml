# A running checker does not reload its files. A new process replaces it, and runs until cron starts the next one.
- name: Start the checker with the new files
  ansible.builtin.command:
    argv:
      - systemd-run
      - --collect
      - --quiet
      - --uid=endpoint-failover
      - --gid=endpoint-failover
      - --property=StandardOutput=null  # events are in the journal already
      - --description=Failover checker, until cron starts the next run
      - /usr/local/bin/endpoint-failover
      - check
  changed_when: true
