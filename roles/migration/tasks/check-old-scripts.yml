# For old hosts. A script that still has a valid host secret could move the names back.
# The module `find` leaves out the rest of a path after a binary file.
- name: Find scripts that update DNS names
  ansible.builtin.shell:
    cmd: |
      for path in {{ migration_old_script_paths | map('quote') | join(' ') }}; do
        test ! -e "$path" || LC_ALL=C find -H "$path" -ignore_readdir_race -type f -size -1025k -exec grep -lF nic/update {} +
      done
  register: __migration_found
  changed_when: false
  failed_when: __migration_found.stdout is not defined  # the exit code is also 1 if nothing is found
  check_mode: false

- name: Check that the search for old scripts was complete
  ansible.builtin.assert:
    that: __migration_found.stderr | length == 0
    fail_msg: >-
      The search for the old cron script has skipped a path on {{ inventory_hostname }}:
      {{ __migration_found.stderr_lines[:3] | join('; ') }}. Make it readable. Or search it yourself, and set migration_old_script_paths
      without it. Nothing was changed.
    quiet: true

- name: Read the scripts
  ansible.builtin.slurp:
    src: "{{ item }}"
  loop: "{{ __migration_found.stdout_lines }}"
  register: __migration_scripts
  no_log: "{{ hide_secrets }}"

- name: Check that no old script contains a host secret of the inventory
  ansible.builtin.assert:
    that: __migration_old_scripts | length == 0
    fail_msg: >-
      {{ __migration_old_scripts | join(', ') }} on {{ inventory_hostname }} has a host secret of endpoint_secrets, and could move the names
      back. Generate a new secret for each name at the DynDNS service, and put it into endpoint_secrets. Nothing was changed.
    quiet: true
