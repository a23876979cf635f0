"""The API paths of the two records that this check keeps in the cluster."""

EXPECTED = "operations/data/ledger/users-path"  # what to check; reconcile/users_path.py writes it
RESULT = "operations/data/health/users-path"  # what the active node has found
