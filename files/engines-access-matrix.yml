# Permissions for the key `objects`, in the form of access-matrix.yml. The mounts are those of the examples in docs/engines.md.
# tests/integration/manual/test_engines.py compares every cell with a running server, for the personas of both files.
personas:
  operator: alice with the role `operator`
  configurator: alice with the role `configurator`
  review: the job that prints the plan of a pull request

groups:
  plans: [operator, review]
  all: [operator, configurator, review]

rows:
  - { what: generate a root CA, kind: api, path: pki/root/generate/internal, may: { configurator: u } }
  - { what: generate a root CA and get its key, kind: api, path: pki/root/generate/exported, may: {} }
  - { what: delete the CA, kind: api, path: pki/root, may: {} }
  - { what: the default issuer, kind: api, path: pki/config/issuers, may: { all*: r } }
  - { what: list the ids of the CA's keys, kind: api, path: pki/keys/, only: l, may: { all*: l } }
  - { what: the URLs in certificates, kind: api, path: pki/config/urls, may: { plans*: r, configurator: ru } }
  - { what: the values for templates in these URLs, kind: api, path: pki/config/cluster, may: { all*: r } }
  - { what: the settings of the revocation list, kind: api, path: pki/config/crl, may: { plans*: r, configurator: ru } }
  - { what: the deletion of expired certificates, kind: api, path: pki/config/auto-tidy, may: { plans*: r, configurator: ru } }
  - { what: list the roles of a CA, kind: api, path: pki/roles/, only: l, may: { all*: l } }
  - { what: a role of a CA, kind: api, path: pki/roles/web, may: { plans*: r, configurator: rud } }
  - { what: issue a certificate, kind: api, path: pki/issue/web, may: {} }
  - { what: sign a certificate, kind: api, path: pki/sign/web, may: {} }
  - { what: list the serial numbers of certificates, kind: api, path: pki/certs/, only: l, may: { configurator: l } }
  - { what: list certificates with their names, kind: api, path: pki/certs/detailed/, only: l, may: { configurator: l } }
  - { what: list the revoked certificates, kind: api, path: pki/certs/revoked/, only: l, may: { configurator: l } }
  - { what: revoke a certificate, kind: api, path: pki/revoke, may: { configurator: u } }
  - { what: rebuild the revocation list, kind: api, path: pki/crl/rotate, may: { configurator: r } }
  - { what: revoke the CA, kind: api, path: pki/issuer/default/revoke, may: {} }
  - { what: the SSH CA (reading returns its public key), kind: api, path: ssh/config/ca, may: { plans*: r, configurator: ru } }
  - { what: a role of the SSH CA, kind: api, path: ssh/roles/admins, may: { plans*: r, configurator: rud } }
  - { what: sign an SSH key, kind: api, path: ssh/sign/admins, may: {} }
  - { what: a transit key (reading returns its settings), kind: api, path: transit/keys/app, may: { plans*: r, configurator: ru } }
  - { what: change the settings of a transit key, kind: api, path: transit/keys/app/config, may: { configurator: u } }
  - { what: encrypt, kind: api, path: transit/encrypt/app, may: {} }
  - { what: decrypt, kind: api, path: transit/decrypt/app, may: {} }
  - { what: export a transit key, kind: api, path: transit/export/encryption-key/app, may: {} }
  - { what: the settings of a KV mount, kind: api, path: archive/config, may: { plans*: r, configurator: ru } }
  - { what: the secrets of that mount, kind: kv, path: archive/data/, version: 2, may: {} }
  - { what: a login with a certificate, kind: api, path: auth/cert/certs/my-project, only: rud, may: { plans*: r, configurator: rud } }
  - { what: "secrets with a path like that of a key", kind: kv, path: secrets/keys/, may: {} }
  - { what: "secrets with a path like that of a role", kind: kv, path: secrets/roles/, may: {} }
