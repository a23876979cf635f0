---
argument_specs:
  main:
    short_description: Sets up the secrets, keys and approvals of teams
    description:
      - Installs C(team-watch) on a node. This program reports secrets that are due for rotation, records reads of root passwords, and
        reports changes to the teams' permissions. The role C(vault_config) creates the teams' mounts, auth methods and policies. See
        docs/teams.md.
    options:
      team_secrets_teams:
        type: list
        elements: dict
        default: []
        description: >-
          The teams, which you must define for all hosts (in C(group_vars/all)). If empty, nothing is installed for teams. The
          permission lists below contain the names of members. A list that you omit includes all members, except for the list C(approve)
          of a folder.
        options:
          name: {type: str, required: true, description: "Name of the team, and of its folder in the mount C(teams)."}
          members:
            type: list
            elements: dict
            required: true
            description: Members of the team, each with a C(name) and their C(subject) at Check-in.
          folders:
            type: list
            elements: dict
            description: >-
              Folders of the team, each with a C(name) and the lists of members who may C(read) and C(write). If a folder has the list
              C(approve), another member from that list must approve each read.
          signing_keys:
            type: list
            elements: dict
            description: Signing keys, each with a C(name) and the list of members who may C(sign).
          backup_keys:
            type: list
            elements: dict
            description: Keys for encrypting backups, each with a C(name) and the lists of members who may C(decrypt) and C(approve).
          hosts:
            type: list
            elements: dict
            description: Hosts of the team, each with its C(name) in the inventory and the C(addresses) from which it logs in.
          root_readers: {type: list, elements: str, description: Members who may read the root passwords of the hosts.}
          tls_writers: {type: list, elements: str, description: Members who may write the TLS keys of the hosts.}
          approval_ttl: {type: str, default: 15m, description: Time after which a request and its approval expire. The maximum is 4h.}
      team_secrets_remind_days:
        type: int
        default: 14
        description: Number of days before its rotation date at which the status and an alert report a manually rotated secret.
