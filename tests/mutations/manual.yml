# The commands that readers copy from the manual.

- fault: The temporary server with a backup shares the network of its host
  promise: docs/runbooks/without-ansible.md, "It has no network"
  file: docs/runbooks/without-ansible.md
  old: "--net --pid --fork --mount-proc sh -ec '\n     ip link set lo up"
  new: "--pid --fork --mount-proc sh -ec '"
  test: tests/integration/manual/test_without_ansible.py::test_the_shell_of_the_temporary_server_is_isolated
- fault: Data that was moved aside is deleted when the data directory is emptied
  promise: docs/runbooks/damaged-node.md, Move the data aside
  file: docs/runbooks/damaged-node.md
  old: old=/var/lib/openbao.old/
  new: old=/var/lib/openbao/lost+found/
  test: tests/integration/manual/test_node_data.py::test_data_that_was_moved_aside_survives_a_repetition_and_a_wipe_until_it_is_deleted
- fault: curl reports success for a write that a standby has only redirected
  promise: docs/client.md, "fails with exit code 47"
  file: docs/client.md
  old: --fail --location --max-redirs 0 "$@"
  new: --fail "$@"
  test: tests/integration/manual/test_curl.py::test_a_redirected_login_write_or_read_fails
- fault: curl sends the single-use token of an orchestrator again after a redirect
  promise: docs/orchestrators.md
  file: docs/orchestrators.md
  old: --location --max-redirs 0
  new: --location
  test: tests/integration/manual/test_curl.py::test_an_orchestrator_gets_its_credentials_once_and_notices_each_failure
