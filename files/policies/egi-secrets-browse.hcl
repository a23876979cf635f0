# The way to a user's folders. The server shows only those names that the token may list or read. HashiCorp Vault has no such
# filter, and does not get this policy.
path "secrets/" {
  capabilities = ["list"]

  list_scan_response_keys_filter_path = "{{ .path }}{{ .key }}"
}

path "secrets/users/" {
  capabilities = ["list"]

  list_scan_response_keys_filter_path = "{{ .path }}{{ .key }}"
}

path "secrets/vos/" {
  capabilities = ["list"]

  list_scan_response_keys_filter_path = "{{ .path }}{{ .key }}"
}
