# Reads only. Hosts that are down or have no backups give no report.
- name: Read the state of the backups
  block:
    - name: Run secrets-backup status
      ansible.builtin.command: secrets-backup status
      register: backup_status
      changed_when: false
      failed_when: false  # a host without backups does not have this program
      check_mode: false
      ignore_unreachable: true
      timeout: 300  # the disk with the backups can hang while the rest of the host works
      when: reachability_contact | default({}) is reachable
  rescue:
    - name: Continue with the reports of the other hosts
      ansible.builtin.meta: noop
