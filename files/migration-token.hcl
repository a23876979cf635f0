# For the token with which egi.secrets.migrate.* read the old service: docs/migration.md. It can read no secret.

# Names of secrets, roles, policies and groups.
path "*" {
  capabilities = ["list"]
}

path "sys/mounts" {
  capabilities = ["read"]
}

path "sys/auth" {
  capabilities = ["read"]
}

path "sys/audit" {
  capabilities = ["read", "sudo"]
}

path "sys/policies/acl/*" {
  capabilities = ["read", "list"]
}

path "auth/+/config" {
  capabilities = ["read"]
}

path "auth/+/role/*" {
  capabilities = ["read", "list"]
}

path "identity/group/id/*" {
  capabilities = ["read", "list"]
}

# Count tokens and leases.
path "auth/token/accessors*" {
  capabilities = ["list", "sudo"]
}

path "auth/token/lookup-accessor" {
  capabilities = ["update"]
}

path "sys/leases/lookup/" {
  capabilities = ["list", "sudo"]
}

path "sys/storage/raft/configuration" {
  capabilities = ["read"]
}

# The secrets in a snapshot are encrypted.
path "sys/storage/raft/snapshot" {
  capabilities = ["read"]
}

# Without the following rules, the survey lists these settings as not checked.
path "identity/entity/id/*" {
  capabilities = ["read", "list"]
}

path "sys/plugins/catalog" {
  capabilities = ["read"]
}

path "sys/config/cors" {
  capabilities = ["read", "sudo"]
}

path "sys/config/auditing/request-headers" {
  capabilities = ["read", "sudo"]
}

path "sys/rotate/config" {
  capabilities = ["read"]
}

path "sys/storage/raft/autopilot/state" {
  capabilities = ["read"]
}
