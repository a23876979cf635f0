# vault_server_tls_source selects where a node gets its certificate: docs/acme.md.

# The source `acme`
node_certificate_acme_directory: ""  # https://…; with it, you accept the CA's terms
node_certificate_acme_email: ""
node_certificate_acme_eab_kid: ""  # external account binding
node_certificate_acme_eab_key: ""
node_certificate_acme_ca_file: ""  # on the controller: CAs of the directory's URL; empty: the nodes' system CAs
node_certificate_take_names: false  # true: a new cluster takes the generic names even from a host that answers

# The source `node`: files of the site's own client, on the node
node_certificate_file: ""
node_certificate_key_file: ""

# Whether the node answers HTTP-01 on port 80. The generic names can point at any member.
node_certificate_http: "{{ 'acme' in groups['vault'] | map('extract', hostvars) | map(attribute='vault_server_tls_source', default='') }}"
node_certificate_interval: 3600  # seconds between two runs of the timer
