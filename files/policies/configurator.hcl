# Operators while they change the configuration. Who can write policies can give themselves any right. So this login is
# short-lived, is used for one run, and has its own role in the audit log.
path "sys/mounts" {
  capabilities = ["read"]
}

path "sys/mounts/*" {
  capabilities = ["create", "read", "update", "delete", "list", "sudo"]
}

path "sys/auth" {
  capabilities = ["read"]
}

path "sys/auth/*" {
  capabilities = ["create", "read", "update", "delete", "list", "sudo"]
}

path "sys/policies/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}

path "sys/quotas/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}

# Audit devices of HashiCorp Vault are created with the API. OpenBao has them in its configuration file and refuses this.
# There is no right to disable one: its log is evidence.
path "sys/audit" {
  capabilities = ["read", "sudo"]
}

path "sys/audit/*" {
  capabilities = ["create", "update", "sudo"]
}

path "sys/capabilities" {
  capabilities = ["update"]
}

path "sys/capabilities-self" {
  capabilities = ["update"]
}

path "auth/+/config" {
  capabilities = ["create", "read", "update", "delete"]
}

path "auth/+/role" {
  capabilities = ["list"]
}

# The server lists a path with a slash at the end. After a + in the path, the rule must have that slash too.
path "auth/+/role/" {
  capabilities = ["list"]
}

path "auth/+/role/+" {
  capabilities = ["create", "read", "update", "delete"]
}

# Create and revoke the credentials of services.
path "auth/approle/role/+/role-id" {
  capabilities = ["read"]
}

path "auth/approle/role/+/secret-id" {
  capabilities = ["create", "update", "list"]
}

path "auth/approle/role/+/secret-id/" {
  capabilities = ["list"]
}

path "auth/approle/role/+/secret-id-accessor/destroy" {
  capabilities = ["create", "update"]
}

path "identity/group/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}

path "identity/group" {
  capabilities = ["create", "update"]
}

path "identity/group-alias/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}

path "identity/group-alias" {
  capabilities = ["create", "update"]
}

# Block a user: the tokens of a disabled entity do not work, and it gets no new ones.
path "identity/lookup/entity" {
  capabilities = ["update"]
}

# Creates the entity of a user who has not used a login yet. Without `canonical_id`, no alias can be moved to another entity.
path "identity/entity-alias" {
  capabilities = ["update"]

  allowed_parameters = {
    name           = []
    mount_accessor = []
  }
}

path "identity/entity/id/" {
  capabilities = ["list"]
}

path "identity/entity/id/+" {
  capabilities = ["read", "update", "delete"]

  allowed_parameters = {
    disabled = []
    # Remove an entity's policies, as show_drift says. No policy can be added. From 2.7.4 on, OpenBao turns "" into [].
    policies = ["", []]
  }
}

# Remove rights outside the inventory, as show_drift says.
path "auth/token/roles/*" {
  capabilities = ["delete"]
}

path "auth/+/users/*" {
  capabilities = ["delete"]
}

path "auth/+/groups/*" {
  capabilities = ["delete"]
}

path "auth/+/certs/*" {
  capabilities = ["delete"]
}

# Read the records of this service.
path "operations/*" {
  capabilities = ["read", "list"]
}

path "operations/data/ledger/*" {
  capabilities = ["create", "read", "update", "delete"]
}

path "operations/metadata/ledger/*" {
  capabilities = ["read", "list", "delete"]
}

# The lock of a run that changes the service, if it runs with such a token.
path "operations/data/lock/*" {
  capabilities = ["create", "read", "update"]
}

# Delete the folder of a VO that the inventory names for removal. Reading it is not allowed.
path "secrets/vos/*" {
  capabilities = ["list", "delete"]
}

# Also in the policy `default`. But operators must be able to end their login if that policy is wrong.
path "auth/token/revoke-self" {
  capabilities = ["update"]
}
