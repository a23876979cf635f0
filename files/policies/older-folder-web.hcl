# With vault_config_older_folders: a user's folder in the older layout, after a login on the web page or at auth/vo.
path "secrets/{{identity.entity.aliases.${oidc_accessor}.name}}/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}

path "secrets/{{identity.entity.aliases.${vo_accessor}.name}}/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}
