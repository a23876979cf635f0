# A service account that may write the folder of ${vo}. All logins with the role `personal` have this policy, but the server
# ignores the rule for those who are not in the group. For its only member, the placeholder is `vos`.
path "secrets/{{identity.groups.names.${group}.metadata.folder}}/${vo}/*" {
  capabilities = ["create", "read", "update", "delete", "list"]
}
