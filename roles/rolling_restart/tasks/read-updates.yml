# Reads only. Debian marks a host for a reboot only if unattended-upgrades is installed, so this looks for a new kernel too.
- name: Look for updates of Debian packages, and for a pending reboot
  ansible.builtin.shell: |
    booted=$(systemctl show --timestamp=us+utc --property=UserspaceTimestamp --value)
    find /boot -maxdepth 1 -name 'vmlinu*' -newerct "$booted"
    find /run -maxdepth 1 -name reboot-required
    apt-get --simulate --quiet dist-upgrade
  register: rolling_restart_updates
  changed_when: false
  check_mode: false
