# Who may change names in DNS.

- fault: The host secret is sent to a DynDNS server without TLS.
  promise: docs/dns.md, Your own servers
  file: plugins/module_utils/programs/endpoint_failover/settings.py
  old: return url.scheme == "https" and
  new: return
  test: tests/unit/module_utils/programs/endpoint_failover/test_settings.py::test_an_invalid_setting_is_refused
- fault: The DynDNS server's TSIG key may change every record of the zone.
  promise: docs/dns.md, Keys
  file: roles/dns_server/templates/named.conf.j2
  old: grant "{{ zone.name }}" name {{ name }}. A;
  new: grant "{{ zone.name }}" zonesub ANY;
  test: molecule/dns/tests/test_dns.py::test_primary_refuses_unauthorised_updates
  playbook: egi.secrets.deploy.dns
- fault: Anybody may transfer the zones.
  promise: docs/dns.md, Keys
  file: roles/dns_server/templates/named.conf.j2
  old: "max-journal-size 10m;\n  allow-transfer { key \"transfer\";"
  new: "max-journal-size 10m;\n  allow-transfer { any;"
  test: molecule/dns/tests/test_dns.py::test_zone_transfers_need_the_key
  playbook: egi.secrets.deploy.dns
- fault: A rebuilt primary replaces the records of a secondary that is out of reach.
  promise: docs/dns.md, Troubleshooting
  file: roles/dns_server/tasks/preflight.yml
  old: or __dns_server_unreachable | length == 0
  new: or true
  test: molecule/dns/tests/test_dns.py::test_deploying_an_empty_primary_is_refused_without_the_secondary
  playbook: egi.secrets.deploy.dns
- fault: A user can change another's host.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/hosts.py
  old: "lambda entry: entry.host.created_by_id == account.user.pk"
  new: "lambda entry: True"
  test: molecule/user-dns/tests/test_2_doors.py::test_requests_for_another_users_host_match_the_access_matrix
  playbook: egi.secrets.deploy.user_dns
- fault: A token of another service is accepted.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/logins.py
  old: "claims.get(\"azp\") not in config().client_ids or "
  new: ""
  test: molecule/user-dns/tests/test_2_doors.py::test_requests_for_another_users_host_match_the_access_matrix
  playbook: egi.secrets.deploy.user_dns
- fault: A token with a false signature is accepted.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/logins.py
  old: "info = _fetch_userinfo(token.strip())"
  new: "info = claims"
  test: molecule/user-dns/tests/test_2_doors.py::test_invalid_access_tokens_are_refused
  playbook: egi.secrets.deploy.user_dns
- fault: Any secret sets a TXT record.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/hosts.py
  old: "bool(check_password(secret, entry.host.update_secret))"
  new: "True"
  test: molecule/user-dns/tests/test_2_doors.py::test_acme_txt_values_are_validated_capped_and_deleted_individually
  playbook: egi.secrets.deploy.user_dns
- fault: A user gets a certificate for another's name.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/csr.py
  old: "if isinstance(extension.value, x509.SubjectAlternativeName):"
  new: "if False:"
  test: tests/unit/test_user_dns.py::test_a_csr_with_other_names_is_refused
- fault: A user sees the hosts of others.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/listings.py
  old: ".filter(host__created_by=logins.by_token(request).user)"
  new: ""
  test: tests/integration/users/test_user_dns_requests.py::test_hosts_are_listed_in_pages_and_only_for_their_owner
