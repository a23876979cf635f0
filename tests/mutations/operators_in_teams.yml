---
- fault: Whoever runs a client of users can act as an operator in a team
  promise: docs/runbooks/operators.md
  file: plugins/module_utils/teams/objects.py
  old: "**clients, "
  new: ""
  test: tests/integration/teams/test_matrix.py::test_an_operator_logs_in_to_a_team_only_through_the_operators_clients
