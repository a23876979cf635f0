# For old hosts. Their layout is not known, so this can show only that a host has a server, and is not one of the new hosts.
- name: Look for the old server
  ansible.builtin.shell:
    cmd: |
      ! grep --quiet --no-messages '"copy"' {{ __migration_dir }}/state.json &&
        { grep --quiet --no-messages --line-regexp -e vault -e bao /proc/[0-9]*/comm || command -v vault || command -v bao; }
  register: __migration_old_server
  changed_when: false
  failed_when: false  # the next task says what to do
  check_mode: false

- name: Check that the host has the old server
  ansible.builtin.assert:
    that: __migration_old_server.rc == 0
    fail_msg: >-
      The SSH connection to {{ inventory_hostname }} ({{ ansible_host | default(inventory_hostname) }}) has reached one of the new hosts, or
      a host without Vault. Correct its ansible_host, its DNS record or your ~/.ssh/config. Nothing was changed.
    quiet: true
