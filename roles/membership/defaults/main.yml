---
# The full descriptions of these variables are in docs/variables.md.
# egi.secrets.operate.replace_site sets the first four from its options. A member is removed only if the operator names it.

# Raft node IDs of the members to remove.
membership_remove: []
# Inventory hosts of the members in membership_remove that are no longer in the group vault.
membership_leaving: >-
  {{ groups['all'] | difference(groups['vault']) | map('extract', hostvars) | selectattr('vault_api_address', 'defined')
     | selectattr('vault_node_id', 'in', membership_remove) | map(attribute='inventory_hostname') }}
# Whether to delete the server's data and keys on removed members.
membership_wipe: false
# Whether to delete the backups on removed members, together with the key that decrypts them.
membership_wipe_backups: false
# Seconds to wait for a temporary condition to end.
membership_patience: 180
