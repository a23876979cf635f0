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
