# The generic names, which users connect to. Each is an A record. If its site fails, the failover checkers point it at the first
# working candidate. IISAS is not a candidate, because it hosts the DynDNS server: if that site failed, no name could be moved away.
endpoint_names:
  - name: vault.services.fedcloud.eu
    zone: services.fedcloud.eu
    port: 8200
    candidates: [infn, ifca]  # sites, in order of preference
  - name: secrets.egi.eu
    zone: egi.eu
    port: 443
    candidates: [infn, ifca]
# The host secret of each generic name. The DynDNS service shows it when you create the host. Encrypt each secret with
# `ansible-vault encrypt_string --name <name>`.
endpoint_secrets: {}
