---
argument_specs:
  main:
    short_description: Configures logins, policies, VOs and quotas
    description:
      - In the first run, the first root token creates the operators' login. Then an operator's access token applies the rest, and
        the root token is revoked. Later runs use the operator's login.
      - Objects of this project that are no longer declared are removed, unless they contain users' data or logins.
    options: &config_options
      vault_config_issuer:
        type: str
        default: ""
        description: Issuer of the identity provider, an https URL. If it is empty, nothing is configured.
      vault_config_issuer_ca_file:
        type: str
        default: ""
        description: File on the controller with the CA of the issuer's certificate. Empty for the CAs of the nodes' operating system.
      vault_config_client_ids:
        type: list
        elements: str
        default: []
        description: >-
          Clients whose access tokens are accepted. Without this list, any service that receives a user's token could
          log in as that user.
      vault_config_operator_client_ids:
        type: list
        elements: str
        default: []
        description: >-
          Clients whose access tokens are accepted for the roles of operators, such as C([oidc-agent]). Whoever runs
          one of them can act as each operator who signs in there, so list no portal. If it is empty, all of
          vault_config_client_ids are accepted, and the status warns.
      vault_config_audiences:
        type: list
        elements: str
        default: []
        description: Accepted audiences (claim aud), for tokens that have this claim.
      vault_config_subjects:
        type: raw
        default: "*@egi.eu"
        description: Pattern of the subjects, or a list of patterns. A subject is the name of the user's folder. For UUIDs, C(*-*-*-*-*).
      vault_config_client_claim:
        type: str
        choices: [azp, client_id]
        default: azp
        description: Claim of an access token that names its client.
      vault_config_user_claim:
        type: str
        choices: [sub, voperson_id, eduperson_unique_id]
        default: sub
        description: Claim with the subject. It cannot be changed on a running service, because it names the users' folders.
      vault_config_signing_algorithms:
        type: list
        elements: str
        default: [RS256]
        description: Accepted algorithms of the tokens' signatures.
      vault_config_claim:
        type: str
        default: entitlements
        description: Claim with the user's entitlements. Its older name at Check-in is C(eduperson_entitlement).
      vault_config_web_client_id:
        type: str
        default: ""
        description: >-
          Client of this service at the identity provider, for the web page and for the login of VO members with a device code.
          Empty for neither.
      vault_config_web_client_secret:
        type: str
        default: ""
        no_log: true
        description: Secret of O(vault_config_web_client_id). The server does not return it, so changes are detected with a salted hash.
      vault_config_web_scopes:
        type: list
        elements: str
        description: >-
          Scopes that the web client requests. By default C(openid) and C(entitlements), or C(eduperson_entitlement) if that is the claim.
          A vault_config_user_claim other than C(sub) is requested too.
      vault_config_web_redirect_uris:
        type: list
        elements: str
        description: Redirect URIs of the web page. By default, every node and generic name with each port.
      vault_config_operators:
        type: list
        elements: dict
        default: []
        description: People who can log in with the operators' roles.
        options:
          name:
            type: str
            required: true
            description: Name of the operator.
          subject:
            type: str
            required: true
            description: Subject at the identity provider.
      vault_config_vos:
        type: list
        elements: dict
        default: []
        description: Virtual organisations that share secrets.
        options:
          name:
            type: str
            required: true
            description: Name of the VO, and of its folder below secrets/vos/.
          entitlement:
            type: str
            required: true
            description: Entitlement of all members.
          members:
            type: str
            choices: [write, read]
            default: write
            description: What members may do with the VO's secrets.
          writers:
            type: list
            elements: str
            default: []
            description: Entitlements that may write, if members only read.
      vault_config_portals:
        type: list
        elements: dict
        default: []
        description: Programs that log in with a person's access token. They get that person's folder, and never an operator's role.
        options:
          name:
            type: str
            required: true
            description: Name of the portal.
          client_id:
            type: str
            required: true
            description: Its client at the identity provider.
      vault_config_service_accounts:
        type: list
        elements: dict
        default: []
        description: Programs that log in with an access token of their own. Each has a folder and lockers, like a user.
        options:
          name:
            type: str
            required: true
            description: Name of the service account.
          client_id:
            type: str
            required: true
            description: Its client at the identity provider.
          subject:
            type: str
            description: Subject of its access tokens. Needed with C(vos), or if it does not match vault_config_subjects.
          vos:
            type: list
            elements: dict
            default: []
            description: VOs whose folders it uses (name, access).
            options:
              name:
                type: str
                required: true
                description: Name in vault_config_vos.
              access:
                type: str
                choices: [read, write]
                default: read
                description: Whether it only reads the VO's secrets, or also writes them.
      vault_config_plain_subjects:
        type: bool
        default: false
        description: >-
          You know that the provider issues no subject with C(/), C(*) or C(+). Without this, UUIDs as subjects and the older folders
          need OpenBao 2.7 or later, which gives no folder to such a subject.
      vault_config_older_folders:
        type: bool
        default: false
        description: >-
          Whether users also have the folder C(secrets/<subject>/) and the role C(demo), which fedcloudclient up to 1.3.1 uses. For a
          service that has taken over an old Vault.
      vault_config_services:
        type: list
        elements: dict
        description: Services that log in with AppRole. Each has only the policy files/policies/service-<name>.hcl.
        options:
          name:
            type: str
            required: true
            description: Name of the service.
          addresses:
            type: list
            elements: str
            required: true
            description: IP addresses or CIDR blocks from which it can log in.
      vault_config_orchestrators:
        type: list
        elements: dict
        default: []
        description: Services that start VMs or containers. They get tokens that open a secret once, not the secret.
        options:
          name:
            type: str
            required: true
            description: Name of the AppRole.
          secrets:
            type: list
            elements: str
            required: true
            description: Paths below C(secrets/vos/). A C(*) at the end stands for all secrets in a folder.
          addresses:
            type: list
            elements: str
            required: true
            description: IP addresses or CIDR blocks from which it can log in.
      vault_config_mounts:
        type: list
        elements: dict
        default: []
        description: Additional secret engines (path, type, description, options, tune).
      vault_config_auth_methods:
        type: list
        elements: dict
        default: []
        description: Additional auth methods (path, type, description, tune, settings, secret_settings).
      vault_config_policies:
        type: list
        elements: dict
        default: []
        description: Additional policies (name, file below vault_config_policy_dir, variables).
      vault_config_roles:
        type: list
        elements: dict
        default: []
        description: Additional roles of auth methods (auth, name, settings).
      vault_config_quotas:
        type: list
        elements: dict
        default: []
        description: Additional rate limits (name, settings).
      vault_config_accepted_grants:
        type: list
        elements: str
        default: []
        description: >-
          Objects outside the inventory that give rights in this service, and that show_drift and show_status do not report. Write
          each as the report names it, such as entity:<id> or role:jwt/ci.
      vault_config_remove:
        type: list
        elements: str
        default: []
        description: >-
          Objects with users' data or logins to remove for good, as mount:<path>, auth:<path> or vo:<name>. They are never removed
          only because the other lists do not contain them.
      vault_config_accept_mount:
        type: str
        default: ""
        description: Accessor of a new mount that replaces a deleted one, as the status prints it. Ends the alarm. For one run, with -e.
      vault_config_lock_out_all_vos:
        type: bool
        default: false
        description: Allow a plan that removes a login of each VO. For one run, with -e.
      vault_config_login_ttl:
        type: str
        default: 1h
        description: Lifetime of a user's login, unless it is renewed.
      vault_config_locker_max_ttl:
        type: str
        default: 768h
        description: >-
          Maximum lifetime of a user's login with renewals. Lockers end with the login that created them, so this is also their
          maximum lifetime.
      vault_config_vo_max_ttl:
        type: str
        default: 24h
        description: >-
          Maximum lifetime of a login with the role of a VO. Users who have left the VO keep access for up to this time.
      vault_config_web_max_ttl:
        type: str
        default: 12h
        description: Maximum lifetime of a login on the web page.
      vault_config_operator_ttl:
        type: str
        default: 8h
        description: Lifetime of an operator's login with the daily role C(operator).
      vault_config_configurator_ttl:
        type: str
        default: 20m
        description: Lifetime of a login with the role C(configurator). Playbooks revoke theirs when they end.
      vault_config_secrets_lease_ttl:
        type: str
        default: 5m
        description: >-
          Time within which C(bao agent) and similar tools read a secret again: the C(default_lease_ttl) of the mount C(secrets).
          Secrets and wrapped responses do not expire with it.
      vault_config_login_rate:
        type: int
        default: 20
        description: Logins a second for each client address on each node.
      vault_config_request_rate:
        type: int
        default: 200
        description: Requests a second for secrets, and as many for lockers, for each client address on each node.
      vault_config_review_repository_id:
        type: str
        default: ""
        description: Number of the repository at GitHub whose jobs may read the configuration. If empty, no job may.
      vault_config_review_issuer:
        type: str
        default: https://token.actions.githubusercontent.com
        description: Issuer of the ID tokens of the jobs that review pull requests. GitHub Enterprise Server has another one.
      vault_config_review_issuer_ca_file:
        type: str
        default: ""
        description: PEM file on the controller with the CA of O(vault_config_review_issuer). If empty, the nodes use their system's CAs.
      vault_config_policy_dir:
        type: path
        description: Directory on the controller with your own policies. A file that is not there is taken from the collection.
      vault_config_concurrency:
        type: int
        default: 32
        description: Number of parallel requests.
  preflight:
    short_description: Validates the variables and the policies. Needs no server, and changes nothing
    options: *config_options
  # These two use the same variables. Ansible would decrypt every variable that is listed here, which needs the password.
  compare:
    short_description: Compares the configuration with the inventory, for show-status. Changes nothing
    options: {}
  show-drift:
    short_description: Shows how the configuration differs from the inventory. Changes nothing
    options: {}
