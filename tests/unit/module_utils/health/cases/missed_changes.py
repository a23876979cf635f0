"""A node that was down during a deployment."""

from testkit.unit.simulated_nodes import NOW, SECOND

OLD, NEW = {"digest": "a", "key_id": "", "written": NOW - 9000}, {"digest": "b", "key_id": "", "written": NOW - 600}


def deployed(recipients, host_secret):
    own = {"recipients": recipients, "host_secrets": {"vault.example": host_secret}}
    newest = {"recipients": NEW, "host_secrets": {"vault.example": NEW}}
    return {"deployed": {"recipients": None, "own": own, "shared": {SECOND: newest}}}


CASES = {"BackupRecipientsOutdated": deployed(OLD, NEW), "HostSecretOutdated": deployed(NEW, OLD)}
