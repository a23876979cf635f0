---
- fault: The status is silent although each client of users gives an operator's permissions
  promise: docs/runbooks/operators.md
  file: plugins/module_utils/status/access.py
  old: if issuer and not operator_client_ids
  new: if False
  test: tests/integration/status/test_show_status.py::test_missing_operator_client_ids_are_reported_as_a_note_not_a_problem
- fault: The status is silent although a blocked user can use the Dynamic DNS
  promise: docs/runbooks/block-user.md
  file: plugins/plugin_utils/status_parts/user_dns.py
  old: if subject.lower() not in output.get("blocked", ())
  new: if False
  test: tests/unit/module_utils/status/test_access.py::test_missing_block_is_a_problem_and_unverified_blocks_are_a_note
