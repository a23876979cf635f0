# The job that enforces the budgets, with the login of the backups. It can read no secret, and can give nobody a right.

# Which records of a snapshot are secrets, and which entities are one person.
path "sys/mounts" {
  capabilities = ["read"]
}

path "sys/auth" {
  capabilities = ["read"]
}

path "identity/lookup/entity" {
  capabilities = ["update"]
}

# Let the audit log show the size of a request.
path "sys/config/auditing/request-headers" {
  capabilities = ["read", "sudo"]
}

path "sys/config/auditing/request-headers/content-length" {
  capabilities = ["update", "sudo"]
}

# The members of the groups, whose policies only refuse.
path "identity/group/name/egi-secrets-stopped" {
  capabilities       = ["read", "update"]
  allowed_parameters = { member_entity_ids = [], metadata = [] }
}

path "identity/group/name/egi-secrets-suspended" {
  capabilities       = ["read", "update"]
  allowed_parameters = { member_entity_ids = [], metadata = [] }
}

path "identity/group/name/egi-secrets-suspended-lockers" {
  capabilities       = ["read", "update"]
  allowed_parameters = { member_entity_ids = [], metadata = [] }
}

path "identity/group/name/egi-secrets-stopped-vos" {
  capabilities       = ["read", "update"]
  allowed_parameters = { member_entity_ids = [], metadata = [] }
}

path "identity/group/name/egi-secrets-paused" {
  capabilities       = ["read", "update"]
  allowed_parameters = { member_entity_ids = [], metadata = [] }
}

path "identity/group/name/egi-secrets-paused-vos" {
  capabilities       = ["read", "update"]
  allowed_parameters = { member_entity_ids = [], metadata = [] }
}

path "identity/group/name/egi-secrets-paused-lockers" {
  capabilities       = ["read", "update"]
  allowed_parameters = { member_entity_ids = [], metadata = [] }
}

# Who the operators are, so that no stop reaches their roles.
path "auth/jwt/role/operator" {
  capabilities = ["read"]
}

# Stop all users: the policy `default` as it is declared, or the same with the rules of the next two policies.
path "sys/policies/acl/default" {
  capabilities       = ["read", "update"]
  allowed_parameters = { policy = ${default_texts} }
}

path "sys/policies/acl/egi-secrets-stopped" {
  capabilities = ["read"]
}

path "sys/policies/acl/egi-secrets-paused-lockers" {
  capabilities = ["read"]
}

path "operations/data/budgets/*" {
  capabilities = ["create", "read", "update"]
}

# An active node with a low disk steps down, if the others are healthy, and there is neither a lock nor a rekey.
path "sys/step-down" {
  capabilities = ["update", "sudo"]
}

path "sys/storage/raft/autopilot/state" {
  capabilities = ["read"]
}

path "operations/data/lock/run" {
  capabilities = ["read"]
}

path "sys/rotate/root/init" {
  capabilities = ["read", "sudo"]
}

path "sys/rekey/init" {
  capabilities = ["read", "sudo"]
}

# Each node reports whether it can take over.
path "operations/data/takeover/*" {
  capabilities = ["create", "read", "update"]
}

# The health checks have the same login: what they must check, the users' policies and rate limits, and their results.
path "operations/data/ledger/users-path" {
  capabilities = ["read"]
}

path "sys/policies/acl/personal*" {
  capabilities = ["read"]
}

path "sys/policies/acl/web*" {
  capabilities = ["read"]
}

path "sys/quotas/rate-limit/*" {
  capabilities = ["read", "list"]
}

path "operations/data/health/*" {
  capabilities = ["create", "read", "update"]
}
