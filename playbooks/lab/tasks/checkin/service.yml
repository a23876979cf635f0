# The unit copies the stamp at each start. So this also finds a pending restart of an interrupted run.
- name: Check whether the provider runs with the current files
  ansible.builtin.command:
    argv: [cmp, --silent, /etc/checkin/stamp, /run/checkin/stamp]
  register: checkin_started
  changed_when: false
  failed_when: false  # the copy of the stamp is missing if the provider was never started
  check_mode: false

- name: Enable and start the provider
  ansible.builtin.systemd_service:
    name: checkin.service
    enabled: true
    state: "{{ 'started' if checkin_started.rc == 0 else 'restarted' }}"
    daemon_reload: "{{ checkin_started.rc != 0 }}"
