---
argument_specs:
  main:
    short_description: Configures auth methods, policies, VOs and rate limits
    description:
      - The first run uses the first root token to set up the login for operators. It then applies the remaining configuration with an
        operator's access token, and revokes the root token. Later runs use only the operator's login.
      - Objects that this collection created and that the inventory no longer declares are removed, unless they contain users' data or
        logins.
    options: &config_options
      vault_config_issuer:
        type: str
        default: ""
        description: OIDC issuer URL (https) of the identity provider. If empty, nothing is configured and nobody can log in.
      vault_config_issuer_ca_file:
        type: str
        default: ""
        description: PEM file on the controller with the CA certificate of the issuer. If empty, the nodes use their system trust store.
      vault_config_client_ids:
        type: list
        elements: str
        default: []
        description: >-
          OIDC clients whose access tokens are accepted for command-line logins. Without this restriction, any service that receives a
          user's access token could log in as that user.
      vault_config_operator_client_ids:
        type: list
        elements: str
        default: []
        description: >-
          OIDC clients whose access tokens are accepted for the operators' roles, such as C([oidc-agent]). Do not list a portal, because
          whoever runs a listed client can act as any operator who signs in to it. Required if C(vault_config_client_ids) has more
          than one client.
      vault_config_audiences:
        type: list
        elements: str
        default: []
        description: Accepted audiences (claim aud), for tokens that have this claim.
      vault_config_subjects:
        type: raw
        default: "*@egi.eu"
        description: >-
          Glob pattern, or list of patterns, that a user's subject must match. The subject is also the name of the user's folder. For
          UUIDs, use C(*-*-*-*-*).
      vault_config_client_claim:
        type: str
        choices: [azp, client_id]
        default: azp
        description: >-
          Claim of an access token that identifies its OIDC client. For INDIGO IAM, use C(client_id). See docs/other-providers.md.
      vault_config_user_claim:
        type: str
        choices: [sub, voperson_id, eduperson_unique_id]
        default: sub
        description: >-
          Claim that contains the user's subject. You cannot change it on a running service, because the users' folders are named after
          it.
      vault_config_signing_algorithms:
        type: list
        elements: str
        default: [RS256]
        description: Signature algorithms that are accepted for tokens of the identity provider.
      vault_config_claim:
        type: str
        default: entitlements
        description: >-
          Claim that contains the user's entitlements. Its older name at Check-in is C(eduperson_entitlement). Write a claim inside
          another claim with slashes, as in C(/realm_access/roles).
      vault_config_web_client_id:
        type: str
        default: ""
        description: >-
          OIDC client ID of this service, which is used for logins to the web UI and for logins with a device code. VO members need the
          device code at the command line. If empty, neither kind of login is available.
      vault_config_web_client_secret:
        type: str
        default: ""
        no_log: true
        description: >-
          Client secret of O(vault_config_web_client_id). The role detects a change by comparing a salted hash, because the server never
          returns the secret.
      vault_config_web_scopes:
        type: list
        elements: str
        description: >-
          Scopes that the web client requests. The default is C(openid) and C(entitlements), or C(openid) and C(eduperson_entitlement)
          if that is C(vault_config_claim). If C(vault_config_user_claim) is not C(sub), the default includes it too.
      vault_config_web_redirect_uris:
        type: list
        elements: str
        description: Allowed redirect URIs of the web UI. The default covers every node name, extra name and generic name, with each port.
      vault_config_operators:
        type: list
        elements: dict
        default: []
        description: Users who can log in with the operators' roles.
        options:
          name:
            type: str
            required: true
            description: Name of the operator.
          subject:
            type: str
            required: true
            description: The operator's subject at the identity provider.
      vault_config_vos:
        type: list
        elements: dict
        default: []
        description: Virtual organisations (VOs) whose members share a folder of secrets.
        options:
          name:
            type: str
            required: true
            description: Name of the VO, and of its folder below secrets/vos/.
          entitlement:
            type: str
            required: true
            description: Entitlement that identifies the members of the VO.
          members:
            type: str
            choices: [write, read]
            description: Permission that all members have on the VO's secrets. Required with C(writers). Otherwise, the default is C(write).
          writers:
            type: list
            elements: str
            default: []
            description: Entitlements that grant write access if C(members) is C(read).
      vault_config_portals:
        type: list
        elements: dict
        default: []
        description: >-
          Portals, which are programs that log in with a user's access token. A portal gets access to that user's folder, but never an
          operator's role. See docs/runbooks/programs.md.
        options:
          name:
            type: str
            required: true
            description: Name of the portal.
          client_id:
            type: str
            required: true
            description: The portal's client ID at the identity provider.
      vault_config_service_accounts:
        type: list
        elements: dict
        default: []
        description: >-
          Service accounts, which are programs that log in with their own access token. Like a user, each has a folder and can create
          lockers.
        options:
          name:
            type: str
            required: true
            description: Name of the service account.
          client_id:
            type: str
            required: true
            description: The service account's client ID at the identity provider.
          subject:
            type: str
            description: >-
              Subject in the account's access tokens. It is required if you set C(vos) or C(approles), or if the subject does not match
              C(vault_config_subjects).
          vos:
            type: list
            elements: dict
            default: []
            description: VOs whose folders the service account can access.
            options:
              name:
                type: str
                required: true
                description: Name of a VO in C(vault_config_vos).
              access:
                type: str
                choices: [read, write]
                default: read
                description: Permission that the service account has on the VO's secrets.
          approles:
            type: list
            elements: str
            default: []
            description: >-
              Names of AppRoles in C(vault_config_roles). The service account can read their role IDs and create secret IDs, so it gets
              their permissions. Each AppRole needs its own policies, and a C(secret_id_ttl) and a C(token_max_ttl) of at most 24 hours.
      vault_config_plain_subjects:
        type: bool
        default: false
        description: >-
          Confirms that the identity provider never issues a subject that contains C(/), C(*) or C(+). Without this confirmation, UUID
          subjects and C(vault_config_older_folders) require OpenBao 2.7 or later, which gives no folder to a subject with those
          characters. See docs/other-providers.md.
      vault_config_case_sensitive_subjects:
        type: raw
        default: ""
        description: >-
          Whether subjects that differ only in upper and lower case are different users. If empty, the server's setting is not changed.
          C(true) or C(false) sets C(case_sensitive_alias) on the built-in logins, and needs OpenBao 2.7.3 or later.
          See docs/other-providers.md.
      vault_config_older_folders:
        type: bool
        default: false
        description: >-
          Whether users also get the folder C(secrets/<subject>/) and the role C(demo), which fedcloudclient 1.3.1 and earlier use. This
          is meant for a service that was migrated from an old Vault. The role has the permissions of C(personal). C(remove_user) and
          C(restore_secrets) handle such a folder if the subject contains an C(@). See docs/migration.md.
      vault_config_services:
        type: list
        elements: dict
        description: >-
          Services that log in with AppRole. Each gets only the policy C(files/policies/service-<name>.hcl). The default is C(backup),
          C(monitoring) and C(checker), which can log in only from the nodes' addresses.
        options:
          name:
            type: str
            required: true
            description: Name of the service.
          addresses:
            type: list
            elements: str
            required: true
            description: IP addresses or CIDR blocks from which the service can log in.
      vault_config_orchestrators:
        type: list
        elements: dict
        default: []
        description: >-
          Orchestrators, which are services that start VMs or containers. Instead of a secret, an orchestrator receives a wrapped
          response that can be unwrapped once. See docs/vm-secrets.md#orchestrators.
        options:
          name:
            type: str
            required: true
            description: Name of the AppRole.
          secrets:
            type: list
            elements: str
            required: true
            description: >-
              Paths of the secrets that the orchestrator may deliver, below C(secrets/vos/). A trailing C(*) matches all secrets in a
              folder.
          addresses:
            type: list
            elements: str
            required: true
            description: IP addresses or CIDR blocks from which the orchestrator can log in.
      vault_config_mounts:
        type: list
        elements: dict
        default: []
        description: >-
          Additional secrets engines, with the keys C(path), C(type), C(description), C(options), C(tune) and C(objects). See
          docs/engines.md.
      vault_config_auth_methods:
        type: list
        elements: dict
        default: []
        description: >-
          Additional auth methods, with the keys C(path), C(type), C(description), C(tune), C(settings), C(secret_settings) and
          C(objects).
      vault_config_policies:
        type: list
        elements: dict
        default: []
        description: Additional policies, with the keys C(name), C(file) (relative to C(vault_config_policy_dir)) and C(variables).
      vault_config_roles:
        type: list
        elements: dict
        default: []
        description: Additional roles of auth methods, with the keys C(auth), C(name) and C(settings). See docs/declarations.md.
      vault_config_quotas:
        type: list
        elements: dict
        default: []
        description: Additional rate limit quotas, with the keys C(name) and C(settings).
      vault_config_accepted_grants:
        type: list
        elements: str
        default: []
        description: >-
          Objects outside the inventory that grant permissions, and that C(show_drift) and C(show_status) should not report. Write each
          object as it appears in the report, such as C(entity:<id>) or C(role:jwt/ci).
      vault_config_remove:
        type: list
        elements: str
        default: []
        description: >-
          Objects with users' data or logins to delete permanently, written as C(mount:<path>), C(auth:<path>) or C(vo:<name>). Removing
          such an object from the other lists never deletes it.
      vault_config_accept_mount:
        type: str
        default: ""
        description: >-
          Accessor of a new mount that you accept as the replacement for a deleted mount, which clears the alarm. The status prints the
          accessor. Set this for one run only, with C(-e). See docs/runbooks/restore-secrets.md#a-mount-was-deleted.
      vault_config_lock_out_all_vos:
        type: bool
        default: false
        description: Whether to allow a plan in which every VO loses one of its ways to log in. Set this for one run only, with C(-e).
      vault_config_login_ttl:
        type: str
        default: 1h
        description: Lifetime (TTL) of a user's token, unless the token is renewed.
      vault_config_locker_max_ttl:
        type: str
        default: 768h
        description: >-
          Maximum lifetime of a user's token, including renewals. This is also the maximum lifetime of a locker, because a locker
          expires with the token that created it.
      vault_config_vo_max_ttl:
        type: str
        default: 24h
        description: Maximum lifetime of a token with the role of a VO. A user who has left the VO can keep access for up to this time.
      vault_config_web_max_ttl:
        type: str
        default: 12h
        description: Maximum lifetime of a token from a login to the web UI.
      vault_config_operator_ttl:
        type: str
        default: 8h
        description: Lifetime of a token with the role C(operator), which operators use for daily work.
      vault_config_configurator_ttl:
        type: str
        default: 20m
        description: Lifetime of a token with the role C(configurator). A playbook revokes its token when it finishes.
      vault_config_secrets_lease_ttl:
        type: str
        default: 5m
        description: >-
          Time within which C(bao agent) and similar tools read a secret again. This is the C(default_lease_ttl) of the mount
          C(secrets). It does not make secrets or wrapped responses expire.
      vault_config_login_rate:
        type: int
        default: 20
        description: Rate limit in logins per second, for each client address on each node.
      vault_config_request_rate:
        type: int
        default: 200
        description: >-
          Rate limit in requests per second, for each client address on each node. It applies separately to secrets and to lockers.
      vault_config_review_repository_id:
        type: str
        default: ""
        description: >-
          Numeric ID of the GitHub repository whose jobs may read the configuration, normally the repository of your inventory. If
          empty, no job can log in.
      vault_config_review_issuer:
        type: str
        default: https://token.actions.githubusercontent.com
        description: Issuer of the ID tokens for the jobs that review pull requests. Change it if you use GitHub Enterprise Server.
      vault_config_review_issuer_ca_file:
        type: str
        default: ""
        description: >-
          PEM file on the controller with the CA certificate of O(vault_config_review_issuer). If empty, the nodes use their system
          trust store.
      vault_config_policy_dir:
        type: path
        description: >-
          Directory on the controller with your own policy files. Any file that it does not contain is taken from the collection.
      vault_config_concurrency:
        type: int
        default: 32
        description: Number of requests that the role sends to the server in parallel.
  preflight:
    short_description: Validates the variables and the policies without contacting a server or changing anything
    options: *config_options
  # These two use the same variables. Ansible would decrypt every variable that is listed here, which needs the password.
  compare:
    short_description: Compares the configuration with the inventory for C(show_status), without changing anything
    options: {}
  show-drift:
    short_description: Shows how the configuration differs from the inventory, without changing anything
    options: {}
