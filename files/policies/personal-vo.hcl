# A member of a VO who logged in at auth/vo: their own folder. The policy `personal` knows the subject only at auth/jwt.
path "secrets/users/{{identity.entity.aliases.${vo_accessor}.name}}/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}
