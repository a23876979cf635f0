"""Storage quotas, and the size limit of the audit log: docs/budgets.md.

On a node, they run as the commands `secrets-backup budgets` and `secrets-backup limit-audit`.
"""
