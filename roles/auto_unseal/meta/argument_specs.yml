---
argument_specs:
  main:
    short_description: Lets a node unseal itself after a restart
    description:
      - Installs tang and the program C(auto-unseal), and gives the node a PGP key that it can decrypt only with the help of another
        member. The next rekey encrypts unseal key shares to that key. See docs/auto-unseal.md.
    options: &options
      auto_unseal_enabled:
        type: bool
        default: false
        description: >-
          Whether each node holds enough unseal key shares to unseal itself. A change takes effect when you run
          C(egi.secrets.operate.rekey).
      auto_unseal_risk_accepted:
        type: bool
        default: false
        description: >-
          Confirms that the operators accept the risk of auto-unseal: root on a single node can generate a root token and decrypt
          backups. Auto-unseal cannot be enabled without this confirmation. See docs/security.md.
      auto_unseal_port:
        type: int
        default: 8210
        description: TCP port of the tang server on each node. The sites' firewalls must allow this port between the members.
      auto_unseal_patience:
        type: int
        default: 10
        description: >-
          Seconds that a sealed node waits for an unresponsive member before it unseals itself. The node waits because that member may
          know that the quorum was recovered without this node.
  preflight:
    short_description: Validates the settings of auto-unseal without changing anything
    options: *options
