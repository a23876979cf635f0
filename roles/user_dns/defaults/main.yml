# The full descriptions of these variables are in docs/variables.md.
# You must set the name, certificate, domains, keys, web client and storage for dumps in the inventory, because they have no default.

# TCP port on which the service accepts HTTPS requests.
user_dns_port: 443
# TTL of the records in seconds.
user_dns_ttl: 60
# Maximum number of hosts per user, across all domains.
user_dns_hosts_per_user: 20
# Host names, without a domain, that nobody can register.
user_dns_reserved_names: []
# Fully qualified names of hosts to block.
user_dns_blocked_hosts: []
# Check-in subjects of users to block.
user_dns_blocked_users: []
# Addresses and networks that are exempt from the rate and connection limits.
user_dns_rate_limit_exempt: []
# PEM file on the controller with the CA certificate of the service, if that CA is not public.
user_dns_ca_file: ""

# --- EGI Check-in

# OIDC issuer URL of Check-in.
user_dns_issuer: https://aai.egi.eu/auth/realms/egi
# Name of the claim that contains the entitlements, and of its scope.
user_dns_claim: entitlements
# OIDC clients whose access tokens the API accepts (claim azp).
user_dns_client_ids: []
# Accepted audiences (claim aud), for tokens that have this claim.
user_dns_audiences: []

# --- The CA for the API route /api/hosts/<name>/certificate

# URL of the CA's ACME directory, for the API route that issues certificates. By setting it, you accept the CA's terms of service. If
# empty, the route orders no certificates.
user_dns_acme_directory: ""
# Contact email address for the ACME account.
user_dns_acme_email: ""
# Key ID for external account binding (EAB), if the CA requires it.
user_dns_acme_eab_kid: ""
# HMAC key for external account binding, in base64url.
user_dns_acme_eab_key: ""
# Maximum number of certificates that one user can order through the API in seven days.
user_dns_certificates_per_week: 20
# Maximum number of new certificates per registered domain that all users together can order through the API in seven days. If 0, there
# is no limit.
user_dns_certificates_per_domain: "{{ 50 if '//acme-v02.api.letsencrypt.org/' in user_dns_acme_directory else 0 }}"

# Directory on the controller in which verified packages are cached.
user_dns_cache_dir: >-
  {{ vault_cache_dir
     | default((lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or '~/.cache' | expanduser) ~ '/egi-secrets') }}/user_dns
