---
# Logins and rights. Types: docs/variables.md. Policies: files/policies/.

# EGI Check-in.
vault_config_issuer: ""  # https://…; empty: nobody can log in, and nothing is configured
vault_config_issuer_ca_file: ""  # on the controller: CA of the issuer's certificate; empty: the CAs of the nodes' operating system
vault_config_client_ids: []  # clients whose access tokens are accepted on the command line
vault_config_operator_client_ids: []  # the same for the roles of operators; empty: all of vault_config_client_ids, and the status warns
vault_config_audiences: []  # accepted audiences (claim aud), for tokens that have this claim
vault_config_subjects: "*@egi.eu"  # pattern of the subjects, or a list of patterns; a subject is the name of the user's folder
vault_config_client_claim: azp  # claim with the client; client_id at INDIGO IAM (docs/other-providers.md)
vault_config_user_claim: sub  # claim with the subject; it cannot be changed on a running service
vault_config_signing_algorithms: [RS256]
vault_config_claim: entitlements  # claim with the user's entitlements; its older name is eduperson_entitlement
vault_config_web_client_id: ""  # the service's client at Check-in; empty: no login on the web page, and none with a device code
vault_config_web_client_secret: ""
vault_config_web_scopes: >-
  {{ ['openid', 'eduperson_entitlement' if vault_config_claim == 'eduperson_entitlement' else 'entitlements']
     + ([] if vault_config_user_claim == 'sub' else [vault_config_user_claim]) }}
vault_config_web_redirect_uris: "{{ groups['vault'] | map('extract', hostvars) | egi.secrets.web_redirect_uris }}"

# Users and services.
vault_config_operators: []  # name, subject
vault_config_vos: []  # name, entitlement, members (write or read), writers (entitlements)
vault_config_portals: []  # name, client_id: programs that log in with a person's access token (docs/runbooks/programs.md)
vault_config_service_accounts: []  # name, client_id, subject, vos: programs that log in with their own access token
vault_config_plain_subjects: false  # you know that no subject has /, * or + (docs/other-providers.md)
vault_config_older_folders: false  # users also have secrets/<subject>/, and the role demo (docs/migration.md)
vault_config_services: "{{ __vault_config_default_services }}"  # backup, monitoring and checker, from the nodes' addresses only
vault_config_orchestrators: []  # name, secrets, addresses (docs/orchestrators.md)

# The job of GitHub Actions that prints the plan of a pull request: docs/runbooks/pull-request.md.
vault_config_review_repository_id: ""  # the number of the inventory's repository; empty: the job has no login
vault_config_review_issuer: https://token.actions.githubusercontent.com
vault_config_review_issuer_ca_file: ""  # on the controller; empty: the CAs of the nodes' operating system

# Additional objects. Those of the service itself are in vars/.
vault_config_mounts: []
vault_config_auth_methods: []
vault_config_policies: []
vault_config_roles: []
vault_config_quotas: []
vault_config_remove: []  # objects with users' data or logins to remove for good: mount:<path>, auth:<path>, vo:<name>
vault_config_accepted_grants: []  # rights outside the inventory that show_drift does not report, such as entity:<id>
vault_config_accept_mount: ""  # with -e: accessor of a new mount that replaces a deleted one (docs/runbooks/lost-mount.md)
vault_config_lock_out_all_vos: false  # true for one run, with -e: allow a plan that removes a login of each VO

# Lifetimes and limits.
vault_config_login_ttl: 1h  # a login, unless it is renewed
vault_config_locker_max_ttl: 768h  # a user's login can be renewed for so long, and its lockers live for so long
vault_config_vo_max_ttl: 24h  # the same for a login with the role of a VO, also after its user has left the VO
vault_config_web_max_ttl: 12h  # the same for a login on the web page
vault_config_operator_ttl: 8h
vault_config_configurator_ttl: 20m
vault_config_secrets_lease_ttl: 5m  # `bao agent` reads a secret again within this time. The secret does not expire
vault_config_login_rate: 20  # logins a second for each client address on each node
vault_config_request_rate: 200  # requests a second for secrets, and as many for lockers, for each client address on each node

vault_config_policy_dir: "{{ role_path }}/../../files/policies"  # on the controller; the collection has the other files
vault_config_concurrency: 32  # parallel requests
