---
- fault: Whoever runs a client of users can log in as an operator who signs in there
  promise: docs/access.md
  file: roles/vault_config/vars/main/claims.yml
  old: vault_config_operator_client_ids or vault_config_client_ids
  new: vault_config_operator_client_ids + vault_config_client_ids
  test: tests/integration/reconcile/test_operator_clients.py::test_a_token_from_a_client_for_users_gets_no_operator_role
- fault: A role of the inventory gives an operator's policy to the tokens of a portal
  promise: docs/runbooks/operators.md
  file: roles/vault_config/tasks/preflight.yml
  old: __vault_config_operator_clients if __vault_config_program_clients else vault_config_operator_client_ids
  new: "[]"
  test: tests/integration/reconcile/test_operator_clients.py::test_preflight_refuses_bypasses_of_the_client_list
- fault: A blocked user's access token registers names and gets certificates
  promise: docs/runbooks/block-user.md
  file: roles/user_dns/files/user_dns/logins.py
  old: if blocks.is_blocked(subject)
  new: if subject in config().blocked_users
  test: tests/integration/users/test_user_dns.py::test_a_block_removes_all_access_and_unblocking_restores_no_credentials
- fault: The secrets of a blocked user's hosts work until the next repair
  promise: docs/runbooks/block-user.md
  file: roles/user_dns/files/user_dns/models.py
  old: " or blocks.is_blocked(self.host.created_by.username)"
  new: ""
  test: tests/integration/users/test_user_dns.py::test_interrupted_block_revokes_credentials_even_if_the_subjects_case_differs
- fault: The end of an interrupted block revives stolen secrets and sessions
  promise: docs/runbooks/block-user.md
  file: roles/user_dns/files/user_dns/__main__.py
  old: report.changed += repair.end_access()
  new: pass
  test: tests/integration/users/test_user_dns.py::test_interrupted_block_revokes_credentials_even_if_the_subjects_case_differs
- fault: block_user succeeds although the host of the Dynamic DNS cannot be reached
  promise: docs/runbooks/block-user.md
  file: roles/user_dns/tasks/change-person.yml
  old: "  ansible.builtin.fail:\n"
  new: "  ansible.builtin.meta: end_host\n  when: __user_dns_person.rc is not defined\n- ansible.builtin.fail:\n"
  test: tests/integration/users/test_user_dns.py::test_unreachable_dns_host_fails_the_run_but_the_user_is_blocked_in_the_cluster
- fault: A new host of the Dynamic DNS serves blocked users
  promise: docs/runbooks/user-dns.md
  file: roles/user_dns/tasks/copy-blocks.yml
  old: " + __user_dns_cluster.subjects"
  new: ""
  test: tests/integration/users/test_user_dns.py::test_a_new_or_upgraded_host_gets_the_blocks_of_the_cluster_or_a_warning
- fault: unblock_user --check says "changed" for somebody who is not blocked
  promise: check mode tells what a run would do
  file: plugins/action/person.py
  old: '{"changed": blocked,'
  new: '{"changed": True,'
  test: tests/integration/users/test_people.py::test_check_mode_says_changed_only_if_a_block_would_begin_or_end
- fault: A wrong list of clients locks out all users, because the operators' login still works
  promise: docs/runbooks/operators.md
  file: plugins/module_utils/reconcile/guards.py
  old: if before and after and not after & (before | tested)
  new: if False
  test: tests/integration/reconcile/test_operator_clients.py::test_removing_all_current_oidc_clients_of_users_is_refused

- fault: A broken token entry of one user stops the block of another.
  promise: docs/runbooks/block-user.md, all other tokens were checked
  file: plugins/module_utils/client/accessors.py
  old: "if refused and not any(responses)"
  new: "if refused"
  test: tests/integration/users/test_people.py::test_a_broken_token_entry_of_another_user_is_reported_and_stops_nothing
