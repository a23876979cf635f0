# Changes nothing. The role user_dns uses it too. __backup_rclone has the `user` who makes the copies, their rclone.conf as `file`,
# and its remotes as `sftp`. Sets __backup_unknown_keys, the remotes that rclone refuses.
- name: Connect to the SFTP servers
  ansible.builtin.command:
    argv: >-
      {{ ['runuser', '-u', __backup_rclone.user, '--', 'rclone', '--config', __backup_rclone.file, 'lsf', item.name ~ ':',
          '--sftp-known-hosts-file', item.known_hosts_file, '--sftp-shell-type=none',
          '--retries=1', '--low-level-retries=1', '--contimeout=10s', '--timeout=10s'] }}
  loop: "{{ __backup_rclone.sftp }}"
  loop_control: { label: "{{ item.name }}" }
  register: __backup_sftp
  changed_when: false
  failed_when: false  # the server may be down, or allow only writing
  check_mode: false

- name: Find the SFTP servers whose host key is not known
  ansible.builtin.set_fact:
    __backup_unknown_keys: >-
      {{ __backup_sftp.results | selectattr('stderr', 'defined') | selectattr('stderr', 'search', 'known_?hosts') | map(attribute='item') }}

- name: Fail at the end of the run if a host key is not known
  ansible.builtin.include_role:
    name: reachability
    tasks_from: fail-later
  loop: "{{ __backup_unknown_keys }}"
  vars:
    __reachability_problems:  # noqa: var-naming[no-role-prefix] - for the role that this task includes
      - >-
        {{ inventory_hostname }} copies nothing to {{ item.host }}, because its host key is unknown or has changed. As root on
        {{ inventory_hostname }}, run `ssh-keyscan -p {{ item.port }} {{ item.host }} | tee -a {{ item.known_hosts_file }} |
        ssh-keygen -lf -`, and compare the fingerprints with those from the server's administrator. See docs/backup.md#sftp.
