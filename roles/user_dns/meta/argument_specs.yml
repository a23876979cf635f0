---
argument_specs:
  main:
    short_description: Installs Dynamic DNS for users' VMs
    description:
      - The service offers a web UI with login through EGI Check-in, DynDNS2 updates, EGI's API and DNS-01 challenges. It consists of
        nsupdate.info and a Django app from this collection, and needs a dedicated host.
      - A database dump is copied to remote storage every hour.
    options: &options
      user_dns_name:
        type: str
        required: true
        description: Fully qualified domain name of the service. It must be outside the zones in O(user_dns_domains).
      user_dns_certificate_file:
        type: path
        required: true
        description: PEM file on the controller with the certificate, followed by intermediate certificates.
      user_dns_key_file:
        type: path
        required: true
        description: PEM file on the controller with the private key. It can be encrypted with ansible-vault.
      user_dns_port:
        type: int
        default: 443
        description: TCP port on which the service accepts HTTPS requests.
      user_dns_ca_file:
        type: str
        default: ""
        description: >-
          PEM file on the controller with the CA certificate of the service, if that CA is not public. The host then also trusts this CA
          for connections to Check-in, the ACME server and the remote storage for dumps.
      user_dns_domains:
        type: list
        elements: dict
        required: true
        description: >-
          DNS zones in which users can register host names. If you remove a zone, its hosts and records are kept, but users do not see
          them.
        options:
          name: {type: str, required: true, description: Name of the zone.}
          primary: {type: str, required: true, description: "IP address of the primary DNS server, which receives the updates."}
          secondaries:
            type: list
            elements: str
            required: true
            description: IP addresses of the secondary DNS servers, which receive each change.
          entitlements:
            type: list
            elements: str
            description: Only users with one of these entitlements can register names in the zone. Omit the list to allow all users.
          comment: {type: str, default: "", description: Description of the domain that is shown to users.}
          registered_domain:
            type: str
            description: >-
              The domain to which the CA applies its certificate rate limit, such as example.ac.uk. The default is the last two labels
              of the zone.
          expire_days:
            type: int
            default: 0
            description: >-
              Number of days without an update after which a host is deleted. If 0, hosts never expire. A new value applies at once to
              existing hosts. A wrong clock causes no deletions.
      user_dns_update_keys:
        type: dict
        required: true
        no_log: true
        description: Maps each zone to the secret of its TSIG key (hmac-sha512), in base64. The key has the same name as the zone.
      user_dns_ttl:
        type: int
        default: 60
        description: TTL of the records in seconds.
      user_dns_hosts_per_user:
        type: int
        default: 20
        description: Maximum number of hosts per user, across all domains.
      user_dns_reserved_names:
        type: list
        elements: str
        default: []
        description: >-
          Host names, without a domain, that nobody can register. They are added to the built-in list in the role's
          C(files/user_dns/rules.py). If you have your own records in the zones, list their names here, or
          C(user-dns repair --remove-unknown) deletes them.
      user_dns_blocked_hosts:
        type: list
        elements: str
        default: []
        description: Fully qualified names of hosts to block. A blocked host loses its DNS records and its host secret.
      user_dns_blocked_users:
        type: list
        elements: str
        default: []
        description: Check-in subjects of users to block. These users cannot log in, and their hosts are blocked.
      user_dns_rate_limit_exempt:
        type: list
        elements: str
        default: []
        description: >-
          Addresses and networks that are exempt from the rate and connection limits. List services that act for many users, such as the
          Infrastructure Manager. Any other address is limited to 50 simultaneous connections and ten requests per second.
      user_dns_issuer:
        type: str
        default: https://aai.egi.eu/auth/realms/egi
        description: OIDC issuer URL of Check-in.
      user_dns_claim:
        type: str
        default: entitlements
        description: Name of the claim that contains the entitlements, and of its scope. The older name is C(eduperson_entitlement).
      user_dns_client_ids:
        type: list
        elements: str
        default: []
        description: OIDC clients whose access tokens the API accepts (claim C(azp)).
      user_dns_audiences:
        type: list
        elements: str
        default: []
        description: Accepted audiences (claim aud), for tokens that have this claim.
      user_dns_web_client_id:
        type: str
        required: true
        description: OIDC client ID of the web UI at Check-in.
      user_dns_web_client_secret:
        type: str
        required: true
        no_log: true
        description: Client secret of O(user_dns_web_client_id).
      user_dns_acme_directory:
        type: str
        default: ""
        description: >-
          URL of the CA's ACME directory, for the API route that issues certificates. By setting it, you accept the CA's terms of
          service. If empty, the route orders no certificates.
      user_dns_acme_email:
        type: str
        default: ""
        description: Contact email address for the ACME account.
      user_dns_acme_eab_kid:
        type: str
        default: ""
        description: >-
          Key ID for external account binding (EAB), if the CA requires it. Each new server creates an ACME account, so if a binding
          works only once, get another before you replace the server.
      user_dns_acme_eab_key:
        type: str
        default: ""
        no_log: true
        description: HMAC key for external account binding, in base64url.
      user_dns_certificates_per_week:
        type: int
        default: 20
        description: Maximum number of certificates that one user can order through the API in seven days.
      user_dns_certificates_per_domain:
        type: int
        description: >-
          Maximum number of new certificates per registered domain that all users together can order through the API in seven days.
          Renewals do not count. If 0, there is no limit. The default is 50 with Let's Encrypt, and 0 with other CAs.
      user_dns_copy_to:
        type: str
        required: true
        description: Folder of an rclone remote to which the database dumps are copied, such as C(s3:egi-user-dns).
      user_dns_rclone_config:
        type: str
        required: true
        no_log: true
        description: Content of an rclone.conf that defines the remote in O(user_dns_copy_to). Encrypt it with C(ansible-vault).
      user_dns_cache_dir:
        type: path
        default: >-
          {{ vault_cache_dir
             | default((lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or '~/.cache' | expanduser) ~ '/egi-secrets') }}/user_dns
        description: Directory on the controller in which verified packages are cached.
  preflight:
    short_description: Validates the settings without changing anything
    options: *options
  restore:
    short_description: Replaces the database with a dump
    options:
      user_dns_dump:
        type: str
        required: true
        description: >-
          Name of the dump to restore, or the path of a dump on the controller. If empty, the run fails and lists the available dumps.
  change-person:
    short_description: Blocks or unblocks a user on this host
    options:
      user_dns_person:
        type: str
        required: true
        description: The user's full subject at Check-in.
      user_dns_person_state:
        type: str
        required: true
        choices: [blocked, unblocked, removed]
        description: New state of the user. With C(removed), the role changes nothing and lists the hosts that the user keeps.
