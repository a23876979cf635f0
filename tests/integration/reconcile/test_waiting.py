"""A run that must wait opens nothing, for any two inventories. Real logins and requests give the answer.

WAITING_CASES sets the number of cases, and WAITING_SEED the first seed.
The seed 18 moves a deny rule while its conversion waits.
"""

import itertools
import json
import os
import random
import shutil
from contextlib import suppress

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local.configured import Configured, declared
from testkit.local.reconcile.declarations import role
from testkit.local.servers import Cluster
from testkit.paths import ROOT
from testkit.waiting import wait_for

CASES, SEED = int(os.environ.get("WAITING_CASES", "6")), int(os.environ.get("WAITING_SEED", "13"))
MOUNTS, SECRETS = ("apps", "prod"), ("admin", "db", "team/admin")
USERS, POLICIES, ROLES = ("ada", "ben", "cleo"), ("p", "q", "r"), ("one", "two")
PATTERNS = (*SECRETS, "*", "*", "*", "+/admin", "team/*", "ad*")
CAPABILITIES = (["read"], ["read"], ["read", "update"], ["list", "delete"], ["deny"], ["deny"])
CAUSES = ("conversion", "conversion", "deletion", "converted by somebody", "other type")


@pytest.fixture(scope="module")
def service(tmp_path_factory, authority):
    directory = tmp_path_factory.mktemp("waiting")
    folder = shutil.copytree(ROOT / "files/policies", directory / "policies")
    with Configured.running(Cluster(directory, ["one"], authority), folder) as started:
        yield started


def some(rng, items):
    return rng.sample(items, rng.randint(1, len(items)))


def rules(rng):
    """Return mount, pattern and capabilities of each rule. Most policies have a wide rule that others overlap."""
    wide = [("apps", "*", ["read"])] * (rng.random() < 0.6)
    mounts = ("apps", "apps", "prod", "+")
    return wide + [(rng.choice(mounts), rng.choice(PATTERNS), rng.choice(CAPABILITIES)) for _ in range(rng.randint(1, 3))]


def inventory(rng, old=None):
    """Return rules by policy, policies and users by role, and policies by group. About half stays as it is in `old`."""

    def entries(number, names, make):
        return {name: old[number][name] if old and name in old[number] and rng.random() < 0.5 else make() for name in names}

    policies = entries(0, some(rng, POLICIES), lambda: rules(rng))
    roles = entries(1, some(rng, ROLES), lambda: (some(rng, POLICIES), some(rng, USERS)))
    groups = entries(2, rng.sample(USERS, rng.randint(0, 2)), lambda: some(rng, POLICIES))
    return policies, roles, groups


def declaration(service, generated, mounts):
    """Return the option `declared`. The rules have the form for their mount's version, as the manual demands."""
    (policies, roles, groups), result = generated, declared(service.provider, vos=[], quotas=[])
    for name, each in policies.items():
        text = ""
        for mount, pattern, capabilities in each:
            folder = "data/" if mounts.get(mount) == "kv-v2" and pattern != "*" else ""
            text += f'path "{mount}/{folder}{pattern}" {{ capabilities = {json.dumps(capabilities)} }}\n'
        (service.policy_dir / name).write_text(text)
        result["policies"].append({"name": name, "file": name})
    for name, (held, users) in roles.items():
        settings = {"role_type": "jwt", "user_claim": "sub", "groups_claim": "groups", "bound_claims": {"sub": users}}
        result["roles"].append(role("jwt", name, **settings, token_policies=sorted(policies.keys() & held)))
    result["groups"] = [
        {"name": name, "auth": "jwt", "alias": name, "policies": sorted(policies.keys() & held)}
        for name, held in groups.items()
    ]
    result["mounts"] += [{"path": path, "type": kind} for path, kind in mounts.items()]
    return result


def logins(service):
    """Return a client for each role and user that can log in."""
    clients = {}
    for name, user in itertools.product(ROLES, USERS):
        with suppress(RefusedError):
            clients[name, user] = service.log_in(name, user, groups=[user])
    return clients


def abilities(root, client, prefixes):
    """Return what a token can do to each secret. It tries a read, and the server lists what would change the secret."""
    paths = [prefix + secret for prefix in prefixes for secret in SECRETS]
    listed = root.write("sys/capabilities", {"token": client._token.reveal(), "paths": paths})["data"]
    found = {(path, capability) for path in paths for capability in listed[path] if capability != "deny"}
    for path in paths:
        with suppress(RefusedError):
            found |= {(path, "has read")} if client.read(path) else set()
    return found


@pytest.mark.parametrize("seed", range(SEED, SEED + CASES))
def test_no_token_gains_anything_and_no_removed_user_logs_in(service, seed):
    rng, root = random.Random(seed), service.client()  # noqa: S311 - seeded, so that a case can be repeated
    cause, old = rng.choice(CAUSES), inventory(rng)
    new, mounts = inventory(rng, old), dict.fromkeys(MOUNTS, "kv-v1")
    for path in MOUNTS:
        root.delete(f"sys/mounts/{path}")
    service.run(declaration(service, old, mounts)).succeeded()
    prefixes = [f"{path}/" for path in MOUNTS]
    for prefix, secret in itertools.product(prefixes, SECRETS):
        root.write(prefix + secret, {"a": "b"})
    if cause == "converted by somebody":
        root.write("sys/mounts/apps/tune", {"options": {"version": "2"}})
        wait_for(lambda: abilities(root, root, ["apps/data/"]) >= {("apps/data/db", "has read")}, 60)
        prefixes[0] = "apps/data/"
    changes = {"conversion": {"apps": "kv-v2"}, "other type": {"apps": "transit"}, "deletion": {"apps": None}}
    mounts = {path: kind for path, kind in (mounts | changes.get(cause, {})).items() if kind}
    tokens = logins(service)
    before = {login: abilities(root, client, prefixes) for login, client in tokens.items()}

    remove = ["mount:apps"] * (cause == "deletion")
    service.run(declaration(service, new, mounts), remove=remove, keep_secrets=True, jwt=service.operator_token).succeeded()

    after = logins(service)
    for login, client in (*tokens.items(), *after.items()):
        assert abilities(root, client, prefixes) <= before.get(login, set()), (login, cause, old, new)
    assert after.keys() == {(name, user) for name, user in tokens if name in new[1] and user in new[1][name][1]}
