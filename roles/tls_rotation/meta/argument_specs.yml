---
argument_specs:
  main:
    short_description: Renews certificates and replaces the CA
    description:
      - The playbook C(egi.secrets.operate.rotate_tls) uses this role. It first runs the task file C(decide), then updates the CA files,
        and then runs C(main) to install the certificates. Which step is due depends on the current state of the hosts, and on the files
        in C(vault_server_tls_certificate_file), C(vault_server_tls_key_file), C(vault_server_tls_ca_file) and C(vault_cluster_ca_file).
    options:
      tls_rotation_older:
        type: bool
        default: false
        description: >-
          Whether to install a certificate even if it is older than the one that the node serves. Such a certificate usually comes from
          an outdated checkout. Set this for one run only, with C(-e tls_rotation_older=true).
