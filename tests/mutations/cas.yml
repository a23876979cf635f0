---
# The CAs of own mounts. play.py describes the fields.

- fault: The revocation list of a CA expires after 72 hours
  promise: docs/engines.md, "a run makes the server rebuild the list of each declared `pki` mount every hour"
  file: plugins/plugin_utils/reconcile/engines/revocation.py
  old: '{} if live.get("auto_rebuild") else _rebuilds(live)'
  new: "{}"
  test: tests/integration/reconcile/test_cas.py::test_an_existing_mount_gets_the_rebuilds_and_keeps_its_other_settings

- fault: The next run ends the warning about a lost CA
  promise: docs/engines.md, "If a run has seen one in that mount"
  file: plugins/plugin_utils/reconcile/engines/expected.py
  old: ' or (last and last["had_issuer"])'
  new: ""
  test: tests/integration/manual/test_replace_ca.py::test_a_lost_ca_is_reported_until_it_is_imported_with_the_runbook
