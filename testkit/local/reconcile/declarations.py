"""Applies operators' own declarations to a real server, without the objects of the service."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import apply, declare
from testkit.authority import Authority
from testkit.local.configured import Configured, complete, declared
from testkit.local.servers import Cluster
from testkit.system_programs import need

JOB = {"role_type": "jwt", "user_claim": "sub", "bound_subject": "job"}


def role(auth: str, name: str, **settings: Any) -> dict[str, Any]:
    return {"auth": auth, "name": name, "settings": settings}


def quota(name: str, path: str, **settings: Any) -> dict[str, Any]:
    return {"name": name, "settings": {"path": path, "rate": 1000, **settings}}


def policy(name: str, folder: str = "a") -> dict[str, Any]:
    return {"name": name, "file": "vo-read.hcl", "variables": {"vo": folder}}


@dataclass
class DeclarationServer:
    """A server that always has the mount `m`, the auth methods `ci` (jwt) and `apps` (approle), and the policy `app`."""

    configured: Configured
    root: Client

    @property
    def keys(self) -> dict[str, Any]:
        """The settings of a jwt method that accepts the tokens of `log_in`."""
        return {"jwt_validation_pubkeys": [self.configured.provider.public_key]}

    def declared(self, **more: list[dict[str, Any]]) -> dict[str, Any]:
        base = declared(self.configured.provider, roles=[], quotas=[], vos=[], policies=[policy("app")])
        base["mounts"] = [base["mounts"][1], {"path": "m", "type": "kv"}]
        base["auth"] = [{"path": "ci", "type": "jwt", "settings": self.keys}, {"path": "apps", "type": "approle"}]
        return complete(base | {kind: [*base.get(kind, ()), *objects] for kind, objects in more.items()})

    def run(self, *, check_mode: bool = False, remove: tuple[str, ...] = (), **more: list[dict[str, Any]]) -> apply.Result:
        """Apply the permanent objects and some more."""
        declaration = declare.read(self.declared(**more), self.configured.policy_dir, remove)
        return apply.Run(self.root, declaration, Secret(""), access_only=False).run(check_mode=check_mode)

    def converge(self, **more: Any) -> apply.Result:
        """Apply twice, require that the second run changes nothing, and return the result of the first."""
        first, second = self.run(**more), self.run(**more)
        assert ([each for each in first.problems if "was written" in each], second.plan.steps, second.changed) == (
            [],
            [],
            False,
        )
        return first

    def log_in(self, auth: str, name: str, **claims: Any) -> dict[str, Any]:
        body = {"role": name, "jwt": self.configured.provider.token("job", **claims)}
        return self.root.write(f"auth/{auth}/login", body)["auth"]


@contextmanager
def running(directory: Path, authority: Authority, product: str = "openbao") -> Iterator[DeclarationServer]:
    cluster = Cluster(directory, ["one"], authority)
    if product == "vault":
        cluster.servers[0].binary = need("vault")
        with (cluster.servers[0].directory / "server.hcl").open("a") as file:
            file.write("disable_mlock = true\n")
    with Configured.running(cluster) as configured:
        service = DeclarationServer(configured, configured.client())
        service.run()
        yield service
