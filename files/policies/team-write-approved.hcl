# Members who write teams/${folder}, whose readers need an approval. Writing needs none.
# For members who also read, the capabilities include read, so that nobody has two policies with a control group for this path.
path "teams/data/${folder}/*" {
  capabilities = ${capabilities}

  control_group {
    ttl = "${ttl}"

    factor "another member" {
      controlled_capabilities = ["read"]

      identity {
        group_names = ${approvers}
        approvals   = 1
      }
    }
  }
}

path "teams/delete/${folder}/*" {
  capabilities = ["update"]
}

path "teams/undelete/${folder}/*" {
  capabilities = ["update"]
}

# The owner and the date. Other fields could make the server drop old versions.
path "teams/metadata/${folder}/*" {
  capabilities = ["create", "read", "update", "patch", "delete", "list"]

  allowed_parameters = {
    custom_metadata = []
  }
}
