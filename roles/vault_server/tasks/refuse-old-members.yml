# Hosts that were declared lost can come back with their disks. The reasons are in plugins/module_utils/node/recoveries.py.
- name: Check that no node has data from before a quorum recovery
  egi.secrets.validate:
    what: [recovery.old_members]
    note: Nothing was changed.
  run_once: true
  any_errors_fatal: true
  when: not vault_server_members_changing | egi.secrets.boolean
