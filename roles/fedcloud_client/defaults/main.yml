# The full descriptions of these variables are in docs/variables.md.
# The users' guide to the client is docs/client.md.

# URL of the service in the form https://name:port, without a path or a trailing slash.
fedcloud_client_endpoint: https://vault.services.fedcloud.eu:8200
# URLs of the nodes (https://name:port) that the clients fall back to when the endpoint is unavailable. If empty, there is no fallback.
fedcloud_client_nodes: >-
  {{ groups['vault'] | default([]) | map('extract', hostvars) | selectattr('vault_generic_names', 'defined')
     | selectattr('vault_generic_names', 'contains', fedcloud_client_endpoint | urlsplit('hostname'))
     | map(attribute='vault_api_address') or __fedcloud_client_known_nodes.get(fedcloud_client_endpoint, []) }}
# PEM file on the controller with the CA certificate of the service. If empty, the VM must already trust the service's certificate.
fedcloud_client_ca_file: ""
# Additional client settings, such as site or vo, which become FEDCLOUD_* environment variables.
fedcloud_client_settings: {log_level: WARNING}
# Installation directory, from which the role removes all other files.
fedcloud_client_install_dir: /opt/fedcloudclient
# Directory on the controller in which verified packages are cached.
fedcloud_client_cache_dir: >-
  {{ vault_cache_dir | default((lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or '~/.cache' | expanduser) ~ '/egi-secrets')
  }}/fedcloud_client
# Whether the role finishes by connecting from the VM to the service and verifying its certificate.
fedcloud_client_verify_service: true
