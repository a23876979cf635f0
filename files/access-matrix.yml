# Permissions. molecule/access/tests/test_matrix.py tries every cell on a running server. docs/make_access_matrix.py writes
# docs/access.md from it.
#
# A row is a path with the personas that have permissions there. All others have none. Capabilities: c(reate), r(ead), u(pdate),
# d(elete), l(ist). Rows of kind `kv` are tried with all five, on keys that exist and on keys that do not. Rows of kind `api` are
# tried with GET, POST (update), DELETE and LIST; `body` is what is posted. Every cell is also compared with the response of
# sys/capabilities. `untried` capabilities would do harm: they are used only by personas who must be refused. `stopped` ones are in
# that response, but their requests are refused because of a quota.
personas:
  anonymous: a client without a token
  ada: a user who logged in at the command line (role `personal`)
  ben: another user who logged in the same way
  ada-vo: ada, logged in for vo.access.egi.eu with an access token that has her entitlements
  ben-reader: ben, logged in for vo.reading.egi.eu, whose members have read-only access
  ada-writer: ada, logged in as one of the writers of vo.reading.egi.eu
  ada-device: ada, logged in for vo.access.egi.eu with a device code
  ben-device: ben, logged in for vo.reading.egi.eu with a device code
  ada-login: ada after `fedcloud secret login` without a VO, with a device code
  ada-web: ada in the web UI
  dan-web: a user in the web UI who is not a member of any VO
  ada-portal: a portal that acts for ada
  alice-portal: a portal that acts for alice, who is an operator
  account: a service account that may read the folder of vo.access.egi.eu
  locker: a locker that ada created
  locker-vo: a locker that ada created while she was logged in for vo.access.egi.eu
  locker-device: a locker that ada created after her VO login with a device code
  locker-login: a locker that ada created after `fedcloud secret login`
  locker-once: a single-use locker
  locker-portal: a locker that the portal created for ada, in the same way as the Infrastructure Manager's dashboard does
  locker-account: a locker that the service account created
  stopped: eve at the command line, whose folder and lockers exceed their storage quotas (budgets)
  locker-stopped: a locker that eve created before she exceeded the quotas
  operator: alice with the role `operator`, for daily work
  configurator: alice with the role `configurator`, while she changes the configuration
  backup: the backup service, which also enforces the storage quotas
  monitoring: the monitoring service
  checker: the failover checkers
  orchestrator: a service that starts VMs or containers

groups:
  everyone:
    [ada, ben, ada-vo, ben-reader, ada-writer, ada-web, dan-web, locker, locker-vo, locker-once, operator, configurator,
     ada-device, ben-device, locker-device, ada-portal, alice-portal, account, locker-portal, locker-account, stopped, locker-stopped,
     ada-login, locker-login]
  command line: [ada, ben, ada-vo, ben-reader, ada-writer, ada-device, ada-login, ben-device, ada-portal, alice-portal, account, stopped]
  web page: [ada-web, dan-web]
  ada: [ada, ada-vo, ada-writer, ada-device, ada-login, ada-web, ada-portal]
  ben: [ben, ben-reader, ben-device]

rows:
  # --- users' and VOs' secrets
  - { what: ada's own secrets, kind: kv, path: "secrets/users/{ada}/", may: { ada*: crudl } }
  - { what: ben's own secrets, kind: kv, path: "secrets/users/{ben}/", may: { ben*: crudl } }
  - { what: eve's own secrets, kind: kv, path: "secrets/users/{eve}/", may: { stopped: rdl }, stopped: { stopped: cu } }
  - { what: the service account's own secrets, kind: kv, path: "secrets/users/{account}/", may: { account: crudl } }
  - { what: a folder whose name has ada's folder name as a prefix, kind: kv, path: "secrets/users/{ada}x/", may: {} }
  - { what: the list of users (shows only one's own name), kind: kv, path: secrets/users/, may: { command line*: l, web page*: l } }
  - what: secrets of vo.access.egi.eu
    kind: kv
    path: secrets/vos/vo.access.egi.eu/
    may: { ada-vo: crudl, ada-device: crudl, ada-web: crudl, account: rl, configurator: dl }
  - what: secrets that an orchestrator may deliver, which it receives only as wrapped responses
    kind: kv
    path: secrets/vos/vo.access.egi.eu/vms/
    untried: r  # the orchestrator is refused without response wrapping: tests/integration/test_delivery.py
    may: { ada-vo: crudl, ada-device: crudl, ada-web: crudl, account: rl, configurator: dl, orchestrator: r }
  - what: secrets of vo.reading.egi.eu
    kind: kv
    path: secrets/vos/vo.reading.egi.eu/
    may: { ben-reader: rl, ben-device: rl, ada-writer: crudl, ada-web: crudl, configurator: dl }
  - { what: secrets of a VO without ada and ben, kind: kv, path: secrets/vos/training.egi.eu/, may: { configurator: dl } }
  - { what: a folder with a VO's name as a prefix, kind: kv, path: secrets/vos/vo.access.egi.eux/, may: { configurator: dl } }
  - what: the list of VOs (shows only those that the token can access)
    kind: kv
    path: secrets/vos/
    may: { command line*: l, web page*: l, configurator: dl }
  - { what: the root of the secrets engine, kind: kv, path: secrets/, may: { command line*: l, web page*: l } }
  - what: one's own cubbyhole
    kind: kv
    path: cubbyhole/
    may: { everyone*: crudl, stopped: rdl, locker-stopped: rdl }
    stopped: { stopped: cu, locker-stopped: cu }

  # --- tokens
  - { what: look up one's own token, kind: api, path: auth/token/lookup-self, may: { everyone*: r } }
  - { what: revoke one's own token, kind: api, path: auth/token/revoke-self, untried: u, may: { everyone*: u, orchestrator: u } }
  - what: renew one's own token
    kind: api
    path: auth/token/renew-self
    may: { command line*: u, ada-web: u, dan-web: u, operator: u, checker: u }
  - what: create a locker
    kind: api
    path: auth/token/create
    body: { policies: [default], ttl: 60s, num_uses: 2, renewable: false }
    may: { command line*: u, stopped: "" }
    stopped: { stopped: u }
  - { what: create any other token, kind: api, path: auth/token/create, body: { ttl: 60s }, refused_body: true, may: {} }
  - { what: create an orphan token, kind: api, path: auth/token/create-orphan, body: { policies: [default] }, may: {} }
  - { what: look up another token, kind: api, path: auth/token/lookup, body: { token: none }, may: {} }
  - { what: revoke another token, kind: api, path: auth/token/revoke, body: { token: none }, may: {} }
  - { what: list tokens, kind: api, path: auth/token/accessors/, may: {} }
  - { what: token roles, kind: api, path: auth/token/roles/matrix, may: { operator: rl, configurator: d } }
  - { what: the marker of a token that a storage quota has suspended, kind: api, path: egi-secrets-suspended, only: r, may: {} }

  # --- identities
  - { what: list entities, kind: api, path: identity/entity/id/, only: l, may: { operator: l, configurator: l } }
  - { what: look up an entity, kind: api, path: identity/lookup/entity, body: { name: matrix }, may: { configurator: u, backup: u } }
  - what: block a user
    kind: api
    path: identity/entity/id/matrix
    body: { disabled: true }
    only: rud
    may: { operator: r, configurator: rud }
  - what: create the entity of a user, to block them before their first login
    kind: api
    path: identity/entity-alias
    body: { name: matrix }
    only: u
    may: { configurator: u }
  - what: assign an alias to another entity
    kind: api
    path: identity/entity-alias
    body: { name: matrix, canonical_id: matrix }
    refused_body: true
    may: {}
  - { what: entity aliases, kind: api, path: identity/entity-alias/id/, may: {} }
  - { what: change an entity, kind: api, path: identity/entity/name/matrix, body: { policies: [operator] }, may: {} }
  - { what: merge two entities, kind: api, path: identity/entity/merge, body: { from_entity_ids: [a], to_entity_id: b }, may: {} }
  - what: groups
    kind: api
    path: identity/group/name/matrix
    body: { type: external }
    only: rud
    may: { operator: r, configurator: rud }
  - what: the group of users who exceed their storage quota
    kind: api
    path: identity/group/name/egi-secrets-stopped
    body: { member_entity_ids: [] }
    only: rud
    untried: ud
    may: { operator: r, configurator: rud, backup: ru }
  - what: attach a policy to the group of users who exceed their storage quota
    kind: api
    path: identity/group/name/egi-secrets-stopped
    body: { policies: [operator] }
    refused_body: true
    untried: u
    may: { configurator: u }
  - { what: list groups, kind: api, path: identity/group/name/, only: l, may: { operator: l, configurator: l } }
  - { what: identity tokens, kind: api, path: identity/oidc/token/matrix, may: {} }

  # --- wrapping
  - { what: wrap arbitrary data, kind: api, path: sys/wrapping/wrap, body: { matrix: "1" }, may: {} }
  - what: rewrap a wrapped response
    kind: api
    path: sys/wrapping/rewrap
    only: u
    needs_wrapping_token: true  # tests/integration/test_access.py sends the requests
    may: {}

  # --- configuration
  - { what: policies, kind: api, path: sys/policies/acl/matrix, body: { policy: "" }, may: { operator: rl, configurator: rudl } }
  - what: the default policy. The backup service can only add and remove the rules that block writes
    kind: api
    path: sys/policies/acl/default
    body: { policy: "" }
    only: ru
    untried: u
    may: { operator: r, configurator: ru, backup: ru }
  - { what: policies through the legacy endpoint, kind: api, path: sys/policy/matrix, body: { policy: "" }, may: {} }
  - { what: mounts, kind: api, path: sys/mounts/matrix, body: { type: kv }, only: rud, may: { operator: r, configurator: rud } }
  - what: auth methods
    kind: api
    path: sys/auth/matrix
    body: { type: userpass }
    only: rud
    may: { operator: r, configurator: rud }
  - { what: "move a mount", kind: api, path: sys/remount, body: { from: a, to: b }, may: {} }
  - { what: login settings, kind: api, path: auth/jwt/config, body: {}, only: ru, untried: u, may: { operator: r, configurator: ru } }
  - { what: JWT login roles, kind: api, path: auth/jwt/role/matrix, body: {}, only: rud, may: { operator: r, configurator: rud } }
  - { what: the list of operators, kind: api, path: auth/jwt/role/operator, only: r, may: { operator: r, configurator: r, backup: r } }
  - { what: web login settings, kind: api, path: auth/oidc/config, body: {}, only: ru, untried: u, may: { operator: r, configurator: ru } }
  - { what: VO login roles, kind: api, path: auth/vo/role/matrix, body: {}, only: rud, may: { operator: r, configurator: rud } }
  - { what: service AppRoles, kind: api, path: auth/approle/role/matrix, body: {}, only: rud, may: { operator: r, configurator: rud } }
  - { what: users of other auth methods, kind: api, path: auth/matrix/users/matrix, body: {}, may: { operator: rl, configurator: d } }
  - what: AppRole secret IDs of services
    kind: api
    path: auth/approle/role/backup/secret-id
    body: {}
    may: { configurator: ul }
  - what: rate limits
    kind: api
    path: sys/quotas/rate-limit/matrix
    body: { rate: 1000000 }
    untried: u
    may: { operator: rl, configurator: rudl, backup: rl }
  - { what: audit devices, kind: api, path: sys/audit, may: { operator: r, configurator: r } }
  - what: enable an audit device, which HashiCorp Vault allows and OpenBao refuses
    kind: api
    path: sys/audit/matrix
    body: { type: file }
    only: ud
    may: { configurator: u }
  - { what: plugins, kind: api, path: sys/plugins/catalog/auth/matrix, may: {} }
  - { what: other tokens' capabilities, kind: api, path: sys/capabilities, body: { token: none, paths: [x] }, may: { configurator: u } }
  - what: capabilities of one's own token
    kind: api
    path: sys/capabilities-self
    body: { paths: [x] }
    may: { ada-web: u, dan-web: u, configurator: u }
  - { what: permissions as the web UI reads them, kind: api, path: sys/internal/ui/resultant-acl, may: { ada-web: r, dan-web: r } }
  - { what: leases, kind: api, path: sys/leases/lookup, body: { lease_id: none }, may: {} }
  - { what: revoke leases by prefix, kind: api, path: sys/leases/revoke-prefix/auth/jwt, may: {} }

  # --- operations
  - { what: the ledger of managed objects, kind: kv, path: operations/data/ledger/, version: 2, may: { operator: rl, configurator: crudl } }
  - { what: holds, kind: kv, path: operations/data/holds/, version: 2, may: { operator: crudl, configurator: rl, checker: rl } }
  - { what: bookings, kind: kv, path: operations/data/bookings/, version: 2, may: { operator: crudl, configurator: rl, checker: r } }
  - what: the lock of the run that changes the service
    kind: kv
    path: operations/data/lock/
    version: 2
    may: { operator: crul, configurator: crul }
  - what: check whether a run holds the lock
    kind: api
    path: operations/data/lock/run
    only: r
    may: { operator: r, configurator: r, backup: r }
  - what: the list of auth methods, mounts and policies that the nodes check
    kind: api
    path: operations/data/ledger/users-path
    only: r
    may: { operator: r, configurator: r, backup: r }
  - what: results of the health checks
    kind: kv
    path: operations/data/health/
    version: 2
    may: { operator: rl, configurator: rl, backup: cru }
  - what: the record of standbys that cannot take over
    kind: kv
    path: operations/data/takeover/
    version: 2
    may: { operator: crul, configurator: rl, backup: cru, checker: r }
  - what: reports of the failover checkers
    kind: kv
    path: operations/data/failover/
    version: 2
    may: { operator: rl, configurator: rl, checker: crul }
  - what: shared state of the storage quotas (full disks, step-downs and counters)
    kind: kv
    path: operations/data/budgets/
    version: 2
    may: { operator: rl, configurator: rl, backup: cru }
  - { what: members of the cluster, kind: api, path: sys/storage/raft/configuration, may: { operator: r } }
  - { what: remove a member, kind: api, path: sys/storage/raft/remove-peer, body: { server_id: none }, may: { operator: u } }
  - { what: health of the members (autopilot), kind: api, path: sys/storage/raft/autopilot/state, may: { operator: r, backup: r } }
  - { what: take a snapshot, kind: api, path: sys/storage/raft/snapshot, may: { operator: r, backup: r } }
  - { what: restore a snapshot, kind: api, path: sys/storage/raft/snapshot-force, body: {}, may: {} }
  - { what: make the active node step down, kind: api, path: sys/step-down, untried: u, may: { operator: u, checker: u, backup: u } }
  - { what: requests in progress, kind: api, path: sys/in-flight-req, only: r, may: { operator: r } }
  - { what: seal a node, kind: api, path: sys/seal, may: {} }
  - { what: metrics, kind: api, path: sys/metrics, may: { operator: r, monitoring: r } }
  - { what: rotate the barrier key through `sys/rotate`, kind: api, path: sys/rotate, may: {} }
  - { what: rotate the encryption key, kind: api, path: sys/rotate/keyring, only: u, untried: u, may: { operator: u } }
  - { what: status of the encryption key, kind: api, path: sys/key-status, only: r, may: { operator: r } }
  - what: start or cancel a rekey, which needs a threshold of shares
    kind: api
    path: sys/rotate/root/init
    body: { secret_shares: 1, secret_threshold: 1 }
    only: rud
    untried: ud
    may: { operator: rud, backup: r }
  - what: submit a share for a rekey
    kind: api
    path: sys/rotate/root/update
    body: { key: none, nonce: none }
    only: u
    untried: u
    may: { operator: u }
  - what: verify the new shares of a rekey, or restart the verification
    kind: api
    path: sys/rotate/root/verify
    body: { key: none, nonce: none }
    only: rud
    untried: rud
    may: { operator: rud }
  - { what: generate a root token, kind: api, path: sys/generate-root-token/attempt, body: {}, may: {} }
  - { what: raw storage, kind: api, path: sys/raw/core, may: {} }
  - { what: log levels, kind: api, path: sys/loggers, body: { level: trace }, may: {} }
