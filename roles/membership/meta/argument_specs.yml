---
argument_specs:
  main:
    short_description: Makes the Raft members match the inventory, one change at a time
    description:
      - The role has the steps of C(egi.secrets.operate.replace_site), and cannot run on its own. Import that playbook.
      - The role first removes dead members, then adds missing hosts one at a time, and finally removes running members. Each change
        preserves the quorum. Before the next change, the role waits until all members are healthy voters that have caught up.
    options: &options
      membership_remove:
        type: list
        elements: str
        default: []
        description: Raft node IDs of the members to remove.
      membership_leaving:
        type: list
        elements: str
        description: >-
          Inventory hosts of the members in O(membership_remove) that are no longer in the group C(vault). By default, the role finds
          these hosts itself.
      membership_wipe:
        type: bool
        default: false
        description: Whether to delete the server's data and keys on removed members. Backups and the audit log are kept.
      membership_wipe_backups:
        type: bool
        default: false
        description: Whether to delete the backups on removed members, together with the key that decrypts them.
      membership_patience:
        type: float
        default: 180
        description: >-
          Seconds to wait for a temporary condition to end. For example, a new member needs at least ten seconds to become a voter.
  preflight:
    short_description: Compares the Raft members with the inventory, and prints the plan
    options: *options
