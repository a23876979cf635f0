"""The search for a former operator's tokens. The scenario site-down runs the SSH commands of the same page."""

import json

import pytest

from shared.manual import Page
from tests.integration.configured import Configured
from tests.integration.manual.terminal import PRODUCTION, environment, output_of
from tests.integration.plugins import REPOSITORY
from tests.integration.servers import LOOPBACK, Cluster
from tests.system_programs import need

pytestmark = pytest.mark.long

PAGE = Page("docs/runbooks/operators.md")


def test_an_orphan_token_is_listed_and_revoked_but_logins_and_lockers_are_not(tmp_path, authority, request):
    need("jq")
    cluster = Cluster(tmp_path, ["n1"], authority)
    request.addfinalizer(cluster.stop)
    service, server = Configured.start(cluster, REPOSITORY / "files/policies"), cluster["n1"]
    service.run().succeeded()
    service.log_in("operator")
    root = service.client()
    root.write("auth/token/create", {"policies": ["default"]})
    orphan = root.write("auth/token/create-orphan", {"policies": ["configurator"]})["auth"]["accessor"]
    address = {PRODUCTION: f"https://{LOOPBACK}:{server.port}"}
    commands = PAGE.block("auth/token/accessors", address)
    login = {"VAULT_TOKEN": service.root, "VAULT_CACERT": str(cluster.ca_file), "VAULT_TLS_SERVER_NAME": server.fqdn}
    shell, own = environment(tmp_path) | login, root.read("auth/token/lookup-self")["accessor"]

    def listed():
        return {json.loads(line)["accessor"] for line in output_of(commands, tmp_path, shell).splitlines()}

    assert listed() == {orphan, own}

    output_of(commands + PAGE.block("token revoke", {"<accessor>": orphan}), tmp_path, shell)

    assert listed() == {own}
