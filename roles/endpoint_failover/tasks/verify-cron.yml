- name: Wait until cron starts the checker (up to 90 s)
  ansible.builtin.command:
    argv:
      - timeout
      - "90"
      - sh
      - -c
      - until pgrep --uid endpoint-failover --parent "$(pgrep --delimiter , --exact cron)" 2> /dev/null; do sleep 1; done
  register: __endpoint_failover_by_cron
  changed_when: false
  failed_when: false  # the other checkers work without this one

- name: Warn that cron does not start the checker
  egi.secrets.show:
    msg: >-
      WARNING: cron on {{ inventory_hostname }} has not started the checker within 90 s, so the checker there ends in a few minutes.
      {{ __endpoint_failover_cron_advice }}
  when: __endpoint_failover_by_cron.rc | default(0) != 0
