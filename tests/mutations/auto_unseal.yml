# Auto-unseal: who gets a key from tang, and which nodes stay sealed.
- fault: Nodes get a threshold of shares although nobody has accepted the risk
  promise: docs/security.md, "auto_unseal_risk_accepted"
  file: plugins/module_utils/keys/node_holders.py
  old: "if not risk_accepted:"
  new: "if False:"
  test: tests/unit/module_utils/keys/test_node_holders.py::test_a_node_holds_a_threshold_only_if_the_risk_is_accepted
- fault: tang opens a stolen disk at any address
  promise: docs/auto-unseal.md, "tang answers only members"
  file: plugins/module_utils/programs/auto_unseal/settings.py
  old: if parsed in map(ipaddress.ip_address, addresses)), "")
  new: if parsed in map(ipaddress.ip_address, addresses)), min(self.peers))
  test: tests/integration/auto_unseal/test_keys.py::test_tang_serves_only_members_and_decrypts_only_their_own_key
- fault: A revoked key still opens, because tang only hides its own
  promise: docs/runbooks/stolen-disk.md
  file: plugins/module_utils/programs/auto_unseal/tang.py
  old: shutil.rmtree(folder)
  new: "[key.rename(key.with_name(f'.{key.name}')) for key in list(folder.iterdir())]"
  test: tests/integration/auto_unseal/test_keys.py::test_a_revoked_key_cannot_be_decrypted_and_other_nodes_keep_their_keys
- fault: A node that somebody sealed unseals itself
  promise: docs/auto-unseal.md, "When a node stays sealed"
  file: plugins/module_utils/programs/auto_unseal/watch.py
  old: remote_hold.place_anywhere(settings, "sealed")
  new: pass
  test: tests/integration/auto_unseal/test_watch.py::test_a_node_that_somebody_sealed_stays_sealed_until_operators_unseal_it
- fault: Two lost sites unseal each other before the site that is left has answered
  promise: docs/auto-unseal.md, "Two lost sites"
  file: plugins/module_utils/programs/auto_unseal/watch.py
  old: if survey.silent and not
  new: if False and not
  test: tests/integration/auto_unseal/test_watch.py::test_two_lost_sites_stay_sealed_if_the_survivor_reports_a_quorum_recovery
- fault: A member with an empty disk unseals itself, and votes without its data
  promise: docs/design.md, "A host with an empty disk joins as a new member"
  file: plugins/module_utils/programs/auto_unseal/watch.py
  old: "if not server.has_raft_data(settings.raft_log):"
  new: "if False:"
  test: tests/integration/auto_unseal/test_watch.py::test_a_member_with_an_empty_disk_stays_sealed
