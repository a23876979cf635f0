# A task runs on the host that it is meant for.
- fault: A delegated task connects to the host that delegates it
  promise: docs/runbooks/replace-site.md
  file: files/inventory-defaults.yml
  old: __inventory_name if '.' in __inventory_name else __inventory_name ~
  new: inventory_hostname if '.' in inventory_hostname else inventory_hostname ~
  test: tests/integration/test_delegation.py::test_delegation_reaches_the_target_with_our_inventories
- fault: A wrong DNS record leads to the wipe of another node
  promise: docs/runbooks/replace-site.md, "Host requirements"
  file: plugins/module_utils/node/identity.py
  old: return configured_id
  new: return ""
  test: tests/unit/module_utils/node/test_identity.py
