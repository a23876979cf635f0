- name: Wait until autopilot no longer lists removed members
  ansible.builtin.import_tasks: wait-for-members.yml

- name: Fail if the firewall would block a running member that is not in the inventory
  ansible.builtin.assert:
    that: __vault_server_unlisted_members | length == 0
    fail_msg: >-
      Live members of Raft that are not in the group vault: {{ __vault_server_unlisted_members | join(', ') }}. The firewalls of the other
      nodes would block them. If another operator has replaced a site, get the current inventory (git pull). Otherwise add them to the
      inventory again, or remove them from Raft with egi.secrets.operate.replace_site. Nothing was changed.
    quiet: true
  run_once: true
