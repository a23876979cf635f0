# Nodes that unseal themselves after a restart: docs/auto-unseal.md. Set these for the whole group vault.
auto_unseal_enabled: false  # a change takes effect with egi.secrets.operate.rekey
auto_unseal_risk_accepted: false  # root on one node can make a root token and open backups: docs/security.md
auto_unseal_port: 8210  # of tang, between the members
auto_unseal_patience: 10  # seconds to wait for a member that does not answer
