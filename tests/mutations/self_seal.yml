# Auto-unseal restarts only a server that has sealed itself, and only once.
- fault: A server that a person has sealed is restarted and unsealed
  promise: docs/auto-unseal.md, "A server that seals itself"
  file: plugins/module_utils/programs/auto_unseal/self_seal.py
  old: "if not unit or not _has_sealed_itself(invocation):"
  new: "if not unit:"
  test: tests/integration/auto_unseal/test_self_seal.py::test_a_server_that_a_person_has_sealed_is_not_restarted
- fault: A server that keeps sealing itself is restarted again and again
  promise: docs/auto-unseal.md, "A server that seals itself"
  file: plugins/module_utils/programs/auto_unseal/self_seal.py
  old: if repeated or hold
  new: if hold
  test: tests/integration/auto_unseal/test_self_seal.py::test_a_server_that_has_sealed_itself_is_restarted_once
- fault: A server is restarted into another release during an unfinished upgrade
  promise: docs/auto-unseal.md, "A server that seals itself"
  file: plugins/module_utils/programs/auto_unseal/self_seal.py
  old: " or settings.rollback.exists():"
  new: ":"
  test: tests/integration/auto_unseal/test_self_seal.py::test_auto_unseal_pauses_if_the_restart_is_not_safe
