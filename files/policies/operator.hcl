# Operators for daily work: what the playbooks need, but no user's secret.

# State of the cluster.
path "sys/storage/raft/configuration" {
  capabilities = ["read"]
}

path "sys/storage/raft/autopilot/*" {
  capabilities = ["read"]
}

path "sys/ha-status" {
  capabilities = ["read"]
}

path "sys/host-info" {
  capabilities = ["read"]
}

path "sys/metrics" {
  capabilities = ["read"]
}

path "sys/audit" {
  capabilities = ["read", "sudo"]
}

# Make another node active before maintenance.
path "sys/step-down" {
  capabilities = ["update", "sudo"]
}

# A step-down must wait for snapshot downloads. This also shows the paths that users are requesting, but no values.
path "sys/in-flight-req" {
  capabilities = ["read"]
}

# Remove a member that is lost, moves or leaves.
path "sys/storage/raft/remove-peer" {
  capabilities = ["update"]
}

# The secrets in a snapshot are encrypted. Only a threshold of shares decrypts them.
path "sys/storage/raft/snapshot" {
  capabilities = ["read"]
}

# Replace the unseal keys. This needs a threshold of shares.
path "${rekey_init}" {
  capabilities = ["create", "read", "update", "delete", "sudo"]
}

path "${rekey_update}" {
  capabilities = ["create", "update", "sudo"]
}

path "${rekey_verify}" {
  capabilities = ["create", "read", "update", "delete", "sudo"]
}

# Rotate the encryption key.
path "${rotate}" {
  capabilities = ["create", "update", "sudo"]
}

path "${rotate_config}" {
  capabilities = ["read", "sudo"]
}

path "sys/key-status" {
  capabilities = ["read"]
}

# Read the configuration, to show drift. This role cannot change it.
path "sys/mounts" {
  capabilities = ["read"]
}

path "sys/mounts/*" {
  capabilities = ["read"]
}

path "sys/auth" {
  capabilities = ["read"]
}

path "sys/auth/*" {
  capabilities = ["read", "sudo"]
}

path "sys/policies/*" {
  capabilities = ["read", "list"]
}

path "sys/quotas/*" {
  capabilities = ["read", "list"]
}

path "auth/+/config" {
  capabilities = ["read"]
}

path "auth/+/role" {
  capabilities = ["list"]
}

# The server lists a path with a slash at the end. After a + in the path, the rule must have that slash too.
path "auth/+/role/" {
  capabilities = ["list"]
}

path "auth/+/role/+" {
  capabilities = ["read"]
}

path "identity/group/*" {
  capabilities = ["read", "list"]
}

path "identity/group-alias/*" {
  capabilities = ["read", "list"]
}

# Find rights outside the inventory. Users of a login have no password in the server's answer.
path "identity/entity/id/*" {
  capabilities = ["read", "list"]
}

path "auth/token/roles/*" {
  capabilities = ["read", "list"]
}

path "auth/+/users/*" {
  capabilities = ["read", "list"]
}

path "auth/+/groups/*" {
  capabilities = ["read", "list"]
}

path "auth/+/certs/*" {
  capabilities = ["read", "list"]
}

path "operations/*" {
  capabilities = ["read", "list"]
}

# Hold a site: the DNS names are not moved to it.
path "operations/data/holds/*" {
  capabilities = ["create", "read", "update", "delete"]
}

# Book a downtime of a site.
path "operations/data/bookings/*" {
  capabilities = ["create", "read", "update", "delete"]
}

# Record which members have missed a rotation of the encryption key.
path "operations/data/takeover/*" {
  capabilities = ["create", "read", "update"]
}

# The lock of the run that changes the service.
path "operations/data/lock/*" {
  capabilities = ["create", "read", "update"]
}

path "auth/token/renew-self" {
  capabilities = ["update"]
}

# Also in the policy `default`. But operators must be able to end their login if that policy is wrong.
path "auth/token/revoke-self" {
  capabilities = ["update"]
}
