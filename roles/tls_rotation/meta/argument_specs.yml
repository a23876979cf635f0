---
argument_specs:
  main:
    short_description: Renews certificates and replaces the CA
    description:
      - Used by C(egi.secrets.operate.rotate_tls). The task file C(decide) comes first, then the playbook updates CA files, then
        C(main) installs certificates. The next step depends on the files of vault_server_tls_certificate_file,
        vault_server_tls_key_file, vault_server_tls_ca_file and vault_cluster_ca_file, and on the current state of the hosts.
    options:
      tls_rotation_older:
        type: bool
        default: false
        description: >-
          Also install certificates that are older than the served ones, which normally come from an old checkout. For one run, with
          C(-e tls_rotation_older=true).
