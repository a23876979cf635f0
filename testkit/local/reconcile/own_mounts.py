"""Applies mounts with the key `objects` to a real server, with the operators' own logins."""

from contextlib import contextmanager
from copy import deepcopy
from dataclasses import dataclass

from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import apply, declare
from testkit.local.configured import Configured, complete, declared
from testkit.local.reconcile.declarations import policy, running
from testkit.paths import ROOT

ROOT_CA = {"common_name": "Test CA", "ttl": "365d", "key_type": "ec", "organization": ["EGI"]}
WEB = {"allowed_domains": ["example.org"], "allow_subdomains": True, "max_ttl": "72h", "key_type": "ec"}
ADMINS = {
    "key_type": "ca",
    "allow_user_certificates": True,
    "allowed_users": ["admin", "deploy"],
    "default_extensions": [{"permit-pty": ""}],
    "allowed_user_key_lengths": {"ed25519": 0, "rsa": [4096, 3072]},
    "ttl": "30m",
}


def pki(path, objects):
    return {"path": path, "type": "pki", "tune": {"max_lease_ttl": "3650d"}, "objects": objects}


def engines(at):
    return [
        pki(
            f"{at}/pki",
            {
                "root/generate/internal": ROOT_CA,
                "config/urls": {"issuing_certificates": "https://ca.test/ca"},
                "roles/web": WEB,
            },
        ),
        {"path": f"{at}/ssh", "type": "ssh", "objects": {"config/ca": {"key_type": "ed25519"}, "roles/admins": ADMINS}},
        {"path": f"{at}/transit", "type": "transit", "objects": {"keys/app": {"auto_rotate_period": "30d"}}},
        {"path": f"{at}/kv", "type": "kv-v2", "objects": {"config": {"max_versions": 3, "delete_version_after": "90m"}}},
    ]


@dataclass
class OwnMountsServer:
    """A server with the operators' logins. No run has an access token, so none may need the test of their login."""

    configured: Configured
    root: Client

    def declaration(self, mounts=(), auth=(), remove=()):
        base = declared(self.configured.provider, vos=[], quotas=[])
        reviewer = {"name": "egi-secrets-review", "file": "egi-secrets-review.hcl"}
        more = {"mounts": mounts, "auth": auth, "policies": [policy("app"), reviewer]}
        given = complete(base | {kind: [*base[kind], *deepcopy(each)] for kind, each in more.items()})
        return declare.read(given, ROOT / "files/policies", remove)

    def run(self, *mounts, login="configurator", auth=(), remove=()):
        """Apply as `configurator`, or plan with another login."""
        client = self.reviewer() if login == "review" else self.configured.log_in(login)
        run = apply.Run(client, self.declaration(mounts, auth, remove), Secret(""), access_only=False)
        return run.run(check_mode=login != "configurator")

    def converge(self, *mounts, **more):
        first, second = self.run(*mounts, **more), self.run(*mounts, login="operator", **more)
        assert (list(first.problems), second.plan.steps, second.changed) == ([], [], False)
        return first

    def reviewer(self):
        body = {"policies": ["egi-secrets-review"], "no_default_policy": True}
        return self.configured.client(self.root.write("auth/token/create", body)["auth"]["client_token"])

    def keys(self, at):
        """Return what identifies the keys of `engines`. A second CA would change it."""
        return {
            *(f"{name}/{key}" for name in ("pki/keys", "ssh/issuers") for key in self.root.names(f"{at}/{name}")),
            self.root.read(f"{at}/pki/cert/ca")["certificate"],
            self.root.read(f"{at}/ssh/config/ca")["public_key"],
            str(self.root.read(f"{at}/transit/keys/app")["keys"]),
        }


@contextmanager
def serving(home, authority, product):
    with running(home, authority, product) as plain:
        service = OwnMountsServer(plain.configured, plain.root)
        apply.Run(service.root, service.declaration(), Secret(""), access_only=False, test_login=False).run(check_mode=False)
        yield service
