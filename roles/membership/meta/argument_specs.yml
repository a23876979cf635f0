---
argument_specs:
  preflight:
    short_description: Make the Raft members match the inventory, one change at a time
    description:
      - Used by C(egi.secrets.operate.replace_site). Needs the variables of vault_server and vault_cluster.
      - Dead members are removed first, then missing hosts are added one at a time, then running members are removed. Each change leaves
        a quorum, and the next one waits until all members are healthy voters that have caught up.
    options:
      membership_remove:
        type: list
        elements: str
        default: []
        description: Raft node ids of the members to remove.
      membership_leaving:
        type: list
        elements: str
        default: []
        description: Hosts of these members that are in the inventory, but not in the group C(vault).
      membership_wipe:
        type: bool
        default: false
        description: Whether the disks of removed members are emptied.
      membership_patience:
        type: float
        default: 180
        description: Seconds to wait for what resolves itself, such as a new member becoming a voter, which takes at least ten.
