# The generic names of the service. Each is an A record, which the checkers move to the first candidate that serves. IISAS is not a
# candidate, because the DynDNS server is there: if the site fails, names could not leave it.
endpoint_names:
  - name: vault.services.fedcloud.eu
    zone: services.fedcloud.eu
    port: 8200
    candidates: [infn, ifca]  # sites, first choice first
  - name: secrets.egi.eu
    zone: egi.eu
    port: 443
    candidates: [infn, ifca]
# Host secrets of the names, which the DynDNS service shows when a host is created. Encrypt each with
# `ansible-vault encrypt_string --name <name>`.
endpoint_secrets: {}
