# Permissions of teams, in the form of ../access-matrix.yml. tests/integration/teams/test_matrix.py compares every cell with a running
# server. It also checks that the personas of that file have no permission here, and that these have none there but those of every token.
personas:
  ada-team: ada of the team infra, who may write, sign and request approvals
  ben-team: ben of the team infra, who may read, request approvals and approve
  cleo-team: cleo of the team infra, who may approve, and may read only the folder portals
  dan-team: dan of the team infra2
  host: the host web1 of the team infra
  job: a job that signs with the key infra/releases
  team-watch: the program on the nodes that reports secrets that are due for rotation
  team-keys: the playbook, while it creates keys

groups:
  infra: [ada-team, ben-team, cleo-team]
  members: [ada-team, ben-team, cleo-team, dan-team]

rows:
  - what: a folder of the team (a listing shows the names of its secrets)
    kind: kv
    path: teams/data/infra/portals/
    version: 2
    may: { ada-team: crudl, ben-team: rl, cleo-team: rl, team-watch: l }
  - what: a folder whose readers need an approval
    kind: kv
    path: teams/data/infra/master/
    version: 2
    may: { ada-team: crudl, ben-team: rl, cleo-team: l, team-watch: l }
  - { what: a folder that is not declared, kind: kv, path: teams/data/infra/masters/, version: 2, may: { infra*: l, team-watch: l } }
  - { what: another team's folder, kind: kv, path: teams/data/infra2/master/, version: 2, may: { dan-team: crudl, team-watch: l } }
  - { what: list teams, kind: kv, path: teams/data/, version: 2, may: { team-watch: l } }
  - what: metadata (owners and dates), and deletion of all versions
    kind: kv
    path: teams/metadata/infra/portals/
    may: { ada-team: crudl, ben-team: rl, cleo-team: rl, team-watch: rl }
  - { what: delete one version, kind: api, path: teams/delete/infra/portals/matrix, may: { ada-team: u } }
  - { what: undelete one version, kind: api, path: teams/undelete/infra/portals/matrix, may: { ada-team: u } }
  - { what: destroy one version, kind: api, path: teams/destroy/infra/portals/matrix, may: {} }
  - { what: the fields of a secret, kind: api, path: teams/subkeys/infra/master/matrix, may: {} }
  - { what: settings of the mount, kind: api, path: teams/config, may: {} }

  - { what: the root password of web1, kind: api, path: teams/data/infra/root/web1, may: { ada-team: r, ben-team: r, host: u } }
  - { what: the root password of another host, kind: api, path: teams/data/infra/root/web1.x, may: { ada-team: r, ben-team: r } }
  - what: the metadata of a root password, which the host and the nodes can also patch
    kind: api
    path: teams/metadata/infra/root/web1
    only: rud
    may: { ada-team: rd, ben-team: rd, cleo-team: r, host: r, team-watch: r }
  - what: the TLS keys of web1
    kind: kv
    path: teams/data/infra/tls/web1/
    version: 2
    may: { ada-team: cudl, ben-team: l, cleo-team: l, host: r, team-watch: l }
  - what: the TLS keys of another host
    kind: kv
    path: teams/data/infra/tls/web1.x/
    version: 2
    may: { ada-team: cudl, ben-team: l, cleo-team: l, team-watch: l }

  - { what: sign, kind: api, path: team_keys/sign/infra.releases, may: { ada-team: u, job: u } }
  - what: the OpenPGP certificate
    kind: api
    path: teams/data/infra/keys/releases
    may: { ada-team: ru, ben-team: r, cleo-team: r, job: r }
  - what: read the public key, or create the key
    kind: api
    path: team_keys/keys/infra.releases
    may: { infra*: r, job: r, team-keys: ru }
  - { what: "decrypt, after an approval", kind: api, path: team_keys/decrypt/infra.backups, may: { ada-team: u, ben-team: u } }
  - { what: sign with a backup key, kind: api, path: team_keys/sign/infra.backups, may: {} }
  - { what: make a key exportable, kind: api, path: team_keys/keys/infra.backups/config, only: ud, may: {} }
  - { what: rotate a key, kind: api, path: team_keys/keys/infra.releases/rotate, only: u, may: {} }
  - { what: export a signing key, kind: api, path: team_keys/export/signing-key/infra.releases, may: {} }
  - { what: export a backup key, kind: api, path: team_keys/export/encryption-key/infra.backups, may: {} }
  - { what: back up a key, kind: api, path: team_keys/backup/infra.backups, may: {} }

  - { what: look up an approval request, kind: api, path: sys/control-group/request, may: { members*: u } }
  - { what: approve a request, kind: api, path: sys/control-group/authorize, may: { ben-team: u, cleo-team: u, dan-team: u } }
