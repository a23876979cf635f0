"""An old HashiCorp Vault, and a copy of it on a new server."""

import pytest

from testkit.local.configured import ISSUER, Provider
from testkit.local.migration import client, old_server
from testkit.paths import ROOT
from testkit.stand_ins import old_vault


@pytest.fixture(scope="module")
def old(tmp_path_factory, authority):
    provider = Provider()
    login = {"jwt_validation_pubkeys": [provider.public_key], "bound_issuer": ISSUER}
    with old_server(tmp_path_factory.mktemp("old"), authority, provider, login, 300) as old_service:
        cluster, tokens, root = (
            old_service.cluster,
            old_service.tokens,
            client(old_service.cluster, old_service.tokens["root"]),
        )
        root.write("sys/policies/acl/migration", {"policy": (ROOT / "files/migration-token.hcl").read_text()})

        def child(parent, **settings):
            return client(cluster, parent).write("auth/token/create", settings)["auth"]["client_token"]

        jwt = provider.token("ada@egi.eu", azp="portal", entitlements=[old_vault.ENTITLEMENT])
        tokens["second root"] = child(tokens["root"])
        tokens["reader"] = child(tokens["root"], policies=["migration"])
        tokens["job"] = child(tokens["second root"], policies=["job"], ttl="1h")
        tokens["ada"] = root.write("auth/jwt/login", {"jwt": jwt, "role": "member"})["auth"]["client_token"]
        tokens["locker"] = child(tokens["ada"], policies=["default"], ttl="1h", renewable=False, num_uses=50)
        client(cluster, tokens["locker"]).write("cubbyhole/db", {"password": "in the locker"})
        yield old_service
