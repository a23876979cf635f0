# The full descriptions of these variables are in docs/variables.md.
# Set these variables for the whole group vault. See docs/auto-unseal.md.

# Whether each node holds enough unseal key shares to unseal itself. A change takes effect when you run egi.secrets.operate.rekey.
auto_unseal_enabled: false
# Confirms that the operators accept the risk of auto-unseal: root on a single node can generate a root token and decrypt backups.
auto_unseal_risk_accepted: false
# TCP port of the tang server on each node.
auto_unseal_port: 8210
# Seconds that a sealed node waits for an unresponsive member before it unseals itself.
auto_unseal_patience: 10
