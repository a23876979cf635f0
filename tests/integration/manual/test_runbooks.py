"""The commands of the emergency runbooks have their effect on a server with the lab's configuration."""

import json
import shlex

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from shared.manual import Page
from tests.integration import secrets
from tests.integration.configured import OPERATOR
from tests.integration.fedcloud_client.user import COMMAND, User
from tests.integration.manual.terminal import PRODUCTION, ansible_environment, environment, output_of, run
from tests.integration.plugins import REPOSITORY
from tests.integration.programs.test_users_path import started
from tests.integration.servers import free_ports
from tests.system_programs import need

pytestmark = pytest.mark.long

IDENTITY = Page("docs/runbooks/identity-changes.md")
LOST_MOUNT = Page("docs/runbooks/lost-mount.md")
REVOKE_ROOT = Page("docs/runbooks/revoke-root.md")
VALUES = {"password": "@ä\n-", "data": 5432, "id": 2**70 + 1, "more": {"on": True, "list": [None, 0.5]}}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with started(tmp_path_factory.mktemp("runbooks")) as node:
        yield node


@pytest.fixture
def address(node):
    return {PRODUCTION: node.service.environment["VAULT_ADDR"]}


@pytest.fixture
def as_root(node, tmp_path):
    """The environment of an operator with a token like that of generate_root."""
    token = node.root.write("auth/token/create-orphan", {"policies": ["root"], "ttl": "30m"})["auth"]["client_token"]
    return environment(tmp_path) | {"VAULT_TOKEN": token, "VAULT_CACERT": str(node.service.server.cluster.ca_file)}


def test_a_user_copies_a_secret_to_their_new_account(node, tmp_path):
    old, new = (User(node.service, tmp_path, f"{name}@egi.eu") for name in ("earlier", "later"))
    old.store("app/db", VALUES)
    programs = environment(tmp_path, fedcloud=f'exec {shlex.join(COMMAND)} "$@"')
    first_login, get, second_login, put = IDENTITY.section("If the old account still works").block().splitlines()

    for user, login, command in ((old, first_login, get), (new, second_login, put)):
        assert shlex.split(login, comments=True) == ["fedcloud", "secret", "login"]
        assert user.logs_in().code == 0
        output_of(command, tmp_path, user.variables | programs)

    assert (new.stored("app/db"), old.stored("app/db")) == (VALUES, VALUES)
    assert not (tmp_path / "secrets.json").exists()


def copy_commands(address, old, new):
    return IDENTITY.block("<old subject>", address | {"<old subject>": old, "<new subject>": new})


def test_an_operator_copies_a_secret_exactly_and_does_not_see_it(node, tmp_path, address, as_root):
    body = json.dumps(VALUES).replace("0.5", "0.12345678901234567890, 1.10").encode()
    stored = secrets.write(node.service.server, "secrets/users/old@egi.eu/app/db", body)

    output = output_of(copy_commands(address, "old@egi.eu", "new@egi.eu"), tmp_path, as_root)

    assert secrets.read(node.service.server, "secrets/users/new@egi.eu/app/db") == stored
    assert "5432" not in output


def test_a_copy_from_a_mistyped_subject_fails_and_replaces_nothing(node, tmp_path, address, as_root):
    node.root.write("secrets/users/kept@egi.eu/app/db", VALUES)

    assert run(copy_commands(address, "typo@egi.eu", "kept@egi.eu"), tmp_path, as_root).returncode != 0
    assert node.root.read("secrets/users/kept@egi.eu/app/db") == VALUES


def test_the_deletion_of_a_mount_is_found_and_the_new_mount_is_accepted(node, tmp_path):
    service = node.service
    nowhere = {"ansible_host": "127.0.0.1", "ansible_port": free_ports(1)[0], "ansible_ssh_retries": 0}
    logs = {"vault_server_log_dir": str(service.server.cluster.directory / "logs")}
    (tmp_path / "variables").write_text(json.dumps(service.variables | nowhere | logs))
    here = {"vault-iisas": {"ansible_connection": "local", "ansible_become": False}}
    (tmp_path / "here.yml").write_text(json.dumps({"vault": {"hosts": here}}))
    lab = {"-i inventory": f"-i {REPOSITORY}/inventories/lab -i here.yml -e @variables"}
    variables = ansible_environment(tmp_path) | {"OIDC_ACCESS_TOKEN": service.checkin.token(OPERATOR)}
    node.root.delete("sys/mounts/secrets")

    found = output_of(LOST_MOUNT.block("ask_audit", lab), tmp_path, variables, "password\n")
    assert "root delete 127.0.0.1 ok sys/mounts/secrets" in " ".join(found.split())

    node.configure().succeeded()
    # apply_config applies the same configuration, but needs no hosts.
    values = {"kv_1a2b3c4d": node.check()["lost_mounts"]["secrets"], "deploy.config": "operate.apply_config"}
    output_of(LOST_MOUNT.block("accept_mount", lab | values), tmp_path, variables, "password\n" * 2)
    assert node.check()["lost_mounts"] == {}


def test_the_first_root_token_is_found_and_revoked_with_another_one(node, tmp_path, address, as_root):
    need("jq")
    server = node.service.server
    first, user = server.client(), server.client(node.service.login("ada"))
    server.root = as_root["VAULT_TOKEN"]  # for the other tests
    search = REVOKE_ROOT.block("token/accessors", address)

    (line,) = output_of(search, tmp_path, as_root).splitlines()
    output_of(search + REVOKE_ROOT.block("token revoke", {"<accessor>": line.split()[0]}), tmp_path, as_root)

    with pytest.raises(RefusedError, match="403"):
        first.read("auth/token/lookup-self")
    assert user.read("auth/token/lookup-self")
