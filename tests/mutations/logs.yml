- fault: A field `error` in a request's body hides a manual change from the metrics
  promise: docs/monitoring-internals.md
  file: roles/monitoring/files/audit.mtail
  old: "anybody can send one.\n      ERROR {"
  new: "anybody can send one.\n      /\"error\":\"[^h]/ {"
  test: tests/integration/status/test_audit_bodies.py::test_bodies_do_not_affect_the_metrics[openbao]
- fault: A deeply nested secret stops the storage quotas and the monitoring of teams
  promise: docs/budgets.md
  file: plugins/module_utils/common/audit_files.py
  old: entry = parse(line)
  new: entry = json.loads(line)
  test: tests/unit/test_awkward_texts.py
- fault: With hide_secrets=false, DNS keys are written to the journal of a host
  promise: docs/security.md, "Secrets and Ansible"
  file: plugins/action/pipelined.py
  old: ' | pipelining.NO_JOURNAL'
  new: ''
  test: tests/integration/test_ansible_defaults.py::test_no_secret_goes_to_the_journal_even_if_its_task_is_not_hidden
- fault: An invalid TSIG key is printed
  promise: docs/security.md, "Secrets and Ansible"
  file: roles/dns_server/tasks/preflight.yml
  old: __dns_server_tsig_key | length
  new: __dns_server_tsig_key
  test: tests/integration/test_secrets_in_errors.py::test_a_wrong_secret_is_not_shown[dns_server]
- fault: A secret in the `settings` of an auth method is shown in the plan
  promise: docs/security.md, "Secrets and Ansible"
  file: plugins/module_utils/reconcile/secret_settings.py
  old: if method["settings"].get(key)]
  new: if False]
  test: tests/integration/reconcile/test_vault_config.py::test_a_secret_among_the_settings_is_hidden_with_a_warning
