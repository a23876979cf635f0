---
- fault: A user can change another's host.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/hosts.py
  old: "lambda entry: entry.host.created_by_id == person.user.pk"
  new: "lambda entry: True"
  test: molecule/user-dns/tests/test_2_doors.py::test_the_matrix
  playbook: egi.secrets.deploy.user_dns
- fault: A token of another service is accepted.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/logins.py
  old: "claims.get(\"azp\") not in config().client_ids or "
  new: ""
  test: molecule/user-dns/tests/test_2_doors.py::test_the_matrix
  playbook: egi.secrets.deploy.user_dns
- fault: A token with a false signature is accepted.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/logins.py
  old: "info = _userinfo(token.strip())"
  new: "info = claims"
  test: molecule/user-dns/tests/test_2_doors.py::test_tokens_that_are_refused
  playbook: egi.secrets.deploy.user_dns
- fault: Any secret sets a TXT record.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/hosts.py
  old: "bool(check_password(secret, entry.host.update_secret))"
  new: "True"
  test: molecule/user-dns/tests/test_2_doors.py::test_txt_values_are_single_few_and_well_formed
  playbook: egi.secrets.deploy.user_dns
- fault: A user gets a certificate for another's name.
  promise: docs/user-dns.md
  file: roles/user_dns/files/user_dns/csr.py
  old: "if isinstance(extension.value, x509.SubjectAlternativeName):"
  new: "if False:"
  test: tests/unit/test_user_dns.py::test_a_request_with_other_names_is_refused
