# For recover_quorum. auto_unseal_lost: the lost hosts. auto_unseal_unfenced: those that cannot be examined, and are not in -e fenced=.
- name: Find out whether auto-unseal is installed
  ansible.builtin.import_tasks: look.yml

- name: Check that the lost hosts are wiped or isolated
  ansible.builtin.assert:
    that: auto_unseal_unfenced | length == 0
    fail_msg: >-
      The nodes unseal themselves. If {{ auto_unseal_unfenced | join(' and ') }} come back and cannot reach {{ inventory_hostname }}, they
      can form a second cluster. Have their disks wiped, or have the hosts isolated (powered off or disconnected from the network). Then add
      -e fenced={{ auto_unseal_lost | join(',') }}. See docs/runbooks/recover-quorum.md. Nothing was changed.
    quiet: true
  when: auto_unseal_installed.stat.exists or auto_unseal_enabled | egi.secrets.boolean
