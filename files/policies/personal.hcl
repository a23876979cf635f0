# A user at the command line: their own folder, and lockers. The folder's name is the user's subject at Check-in.
path "secrets/users/{{identity.entity.aliases.${jwt_accessor}.name}}/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}

# A locker is a child token that has only the policy `default` and cannot be renewed. Only the fields that EGI's clients send
# are accepted. Others could give the child more rights, or a longer life than its parent.
# The Infrastructure Manager's dashboard sends renewable=true. That has no effect: no policy allows the renewal of a locker.
path "auth/token/create" {
  capabilities = ["update"]

  allowed_parameters = {
    policies          = [["default"]]
    ttl               = []
    num_uses          = []
    explicit_max_ttl  = []
    renewable         = [false, true]
    display_name      = []
    no_parent         = [false]
    no_default_policy = [false]
  }
  # HashiCorp Vault since 1.21 compares a list element by element, so an empty list would be accepted above. It would give
  # the child all policies of its parent.
  denied_parameters = {
    policies = [[], ""]
  }
  required_parameters = ["policies", "renewable"]
}

# A locker ends with its parent token, so the user must be able to renew that token.
path "auth/token/renew-self" {
  capabilities = ["update"]
}
