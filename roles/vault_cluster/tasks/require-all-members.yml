---
- name: Require all members
  ansible.builtin.assert:
    that: ansible_play_hosts_all | sort == groups['vault'] | sort and ansible_play_hosts | sort == groups['vault'] | sort
    fail_msg: >-
      This needs every member, but these are missing: {{ groups['vault'] | difference(ansible_play_hosts) | join(', ') }}.
      Start them (see egi.secrets.operate.show_status), and run it without --limit. Nothing was changed.
    quiet: true
  run_once: true
