# A team's secrets, approvals and root passwords.

- fault: Whoever runs a client of users can act as an operator in a team
  promise: docs/runbooks/operators.md
  file: plugins/plugin_utils/teams/objects.py
  old: "**clients, "
  new: ""
  test: tests/integration/teams/test_matrix.py::test_an_operator_logs_in_to_a_team_only_through_the_operators_clients
- fault: A member reads a master credential without an approval
  promise: docs/teams.md, "Master credentials"
  file: files/policies/team-read-approved.hcl
  old: controlled_capabilities = ["read"]
  new: controlled_capabilities = ["delete"]
  test: tests/integration/teams/test_approvals.py::test_nothing_can_be_read_without_an_approval
- fault: A member approves their own request
  promise: docs/teams.md, "Nobody approves their own request"
  file: files/policies/team-read-approved.hcl
  old: ttl = "${ttl}"
  new: "ttl = \"${ttl}\"\n    self_auth_allowed = true"
  test: tests/integration/teams/test_approvals.py::test_nobody_approves_their_own_request_by_any_login
- fault: A host reads its root password
  promise: docs/teams.md, "cannot read any password"
  file: files/policies/team-host.hcl
  old: '["create", "update"]'
  new: '["create", "read", "update"]'
  test: tests/integration/teams/test_matrix.py::test_team_permissions_match_the_access_matrix[host]
- fault: The root password is changed before it is stored
  promise: docs/teams.md, "stores a password first"
  file: plugins/module_utils/programs/teams/root_password.py
  old: '    stored = api.request("POST"'
  new: "    _run(\"chpasswd\", text=f\"root:{password}\\n\")\n    stored = api.request(\"POST\""
  test: tests/integration/teams/test_hosts.py::test_killed_rotation_never_loses_the_password_and_the_next_run_completes_it
- fault: Failed rotations push out the root password in use
  promise: docs/teams.md, "back to `in_use`"
  file: plugins/module_utils/programs/teams/root_password.py
  old: unfinished + KEPT_VERSIONS
  new: KEPT_VERSIONS
  test: tests/integration/teams/test_hosts.py::test_failed_rotations_never_delete_the_password_version_in_use
- fault: The tokens of a former member work again when they return
  promise: docs/teams.md, "A member leaves"
  file: plugins/plugin_utils/teams/upkeep.py
  old: () if check_mode else former
  new: ()
  test: tests/integration/teams/test_approvals.py::test_a_former_member_loses_all_permissions_and_tokens_and_their_secrets_are_listed
