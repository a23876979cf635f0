# Refuses reads of lockers, after too many wrapped responses of unknown size: docs/budgets.md.
path "cubbyhole/*" {
  capabilities = ["deny"]
}
