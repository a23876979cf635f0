# With vault_config_older_folders: a user's folder in the older layout, at the command line.
path "secrets/{{identity.entity.aliases.${jwt_accessor}.name}}/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}
