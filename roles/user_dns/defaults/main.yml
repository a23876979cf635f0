# Name, certificate, domains, keys, the web client and the place for dumps have no default: set them in the inventory.
user_dns_port: 443
user_dns_ttl: 60  # seconds
user_dns_hosts_per_user: 20
user_dns_reserved_names: []  # beside those in files/user_dns/rules.py
user_dns_blocked_hosts: []
user_dns_blocked_users: []  # subjects at Check-in
user_dns_rate_limit_exempt: []  # addresses that work for many users, such as the Infrastructure Manager
user_dns_ca_file: ""  # on the controller: further CAs, for Check-in, the ACME server and the place for dumps

# EGI Check-in.
user_dns_issuer: https://aai.egi.eu/auth/realms/egi
user_dns_claim: entitlements  # also the name of its scope
user_dns_client_ids: []  # clients whose access tokens are accepted (claim azp)
user_dns_audiences: []  # accepted audiences (claim aud), for tokens that have this claim

# The CA for the route /api/hosts/<name>/certificate.
user_dns_acme_directory: ""  # https://…; empty: the route orders nothing
user_dns_acme_email: ""
user_dns_acme_eab_kid: ""
user_dns_acme_eab_key: ""
user_dns_certificates_per_week: 20  # for each user
user_dns_certificates_per_domain: "{{ 50 if '//acme-v02.api.letsencrypt.org/' in user_dns_acme_directory else 0 }}"  # 0: no limit

user_dns_cache_dir: >-
  {{ vault_cache_dir
     | default((lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or '~/.cache' | expanduser) ~ '/egi-secrets') }}/user_dns
