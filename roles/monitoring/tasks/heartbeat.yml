# Lets a node call its URL of monitoring_heartbeat_urls while it sees no problem.
- name: Install the heartbeat
  ansible.builtin.import_tasks: install-heartbeat.yml

- name: Test the heartbeat
  ansible.builtin.import_tasks: test-heartbeat.yml
