# One operator at each site holds an unseal key share, so no site can unseal alone, and one operator can be absent. Before the first
# key ceremony, each operator exports their public key to files/pgp/ (see README.md there).
vault_cluster_operators:
  - name: iisas
    pgp_key_file: "{{ inventory_dir }}/files/pgp/iisas.asc"
    shares: 1
  - name: infn
    pgp_key_file: "{{ inventory_dir }}/files/pgp/infn.asc"
    shares: 1
  - name: ifca
    pgp_key_file: "{{ inventory_dir }}/files/pgp/ifca.asc"
    shares: 1
