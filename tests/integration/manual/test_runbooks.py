"""The commands of the emergency runbooks have their effect on a server with the lab's configuration."""

import json
import shlex

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from testkit.local import unusual_secrets
from testkit.local.configured import OPERATOR
from testkit.local.fedcloud.user import COMMAND, User
from testkit.local.personas import READER
from testkit.local.recipes.shells import PRODUCTION, ansible_environment, environment, output_of, run
from testkit.local.servers import free_ports, server_binary
from testkit.local.users_path import started
from testkit.manual import Page, in_turn
from testkit.paths import ROOT
from testkit.system_programs import need

pytestmark = pytest.mark.long

IDENTITY = Page("docs/runbooks/remove-user.md").section("A subject changes")
LOST_MOUNT = Page("docs/runbooks/restore-secrets.md").section("A mount was deleted")
REVOKE_ROOT = Page("docs/runbooks/generate-root.md").section("Revoke the first token")
VO_FOLDER = Page("docs/declarations.md").section("A folder for a VO")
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
    lines = IDENTITY.section("If the old account still works").block().splitlines()
    first_login, get, second_login, put = (line.rstrip("& ") for line in lines)

    for user, login, command in ((old, first_login, get), (new, second_login, put)):
        assert login.split() == ["fedcloud", "secret", "login"]
        assert user.logs_in().code == 0
        output_of(command, tmp_path, user.variables | programs)

    assert (new.stored("app/db"), old.stored("app/db")) == (VALUES, VALUES)
    assert not (tmp_path / "secrets.json").exists()


def copy_commands(address, old, new):
    need("jq")
    folders = IDENTITY.block("<old subject>", address | {"<old subject>": old, "<new subject>": new})
    return folders + IDENTITY.block("kv list") + in_turn(IDENTITY.block("bao write"), IDENTITY.block("cmp"))


def test_an_operator_copies_a_secret_exactly_and_does_not_see_it(node, tmp_path, address, as_root):
    stored = unusual_secrets.write(
        node.service.server, "secrets/users/old@egi.eu/app/db", json.dumps(VALUES | {"id": 1}).encode()
    )

    output = output_of(copy_commands(address, "old@egi.eu", "new@egi.eu"), tmp_path, as_root)

    assert unusual_secrets.read(node.service.server, "secrets/users/new@egi.eu/app/db") == stored
    assert ("The copy is exact" in output, "5432" in output) == (True, False)


@pytest.mark.parametrize("number", [2**70 + 1, "0.12345678901234567890", "[1.10]"])
def test_a_number_is_copied_exactly_or_the_comparison_fails(node, tmp_path, address, as_root, number):
    """jq rounds these before its release 1.7."""
    stored = unusual_secrets.write(node.service.server, "secrets/users/long@egi.eu/app/db", f'{{"id": {number}}}'.encode())

    result = run(copy_commands(address, "long@egi.eu", "copy@egi.eu"), tmp_path, as_root)

    exact = unusual_secrets.read(node.service.server, "secrets/users/copy@egi.eu/app/db") == stored
    assert (result.returncode == 0, "The copy is exact" in result.stdout) == (exact, exact)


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
    lab = {"-i inventory": f"-i {ROOT}/inventories/lab -i here.yml -e @variables"}
    variables = ansible_environment(tmp_path) | {"OIDC_ACCESS_TOKEN": service.checkin.token(OPERATOR)}
    node.root.delete("sys/mounts/secrets")

    found = output_of(LOST_MOUNT.block("ask_audit", lab), tmp_path, variables, "password\n")
    assert "root delete 127.0.0.1 ok sys/mounts/secrets" in " ".join(found.split())

    node.configure().succeeded()
    # apply_config applies the same configuration, but needs no hosts.
    values = {"kv_1a2b3c4d": node.check()["lost_mounts"]["secrets"], "deploy.config": "operate.apply_config"}
    output_of(LOST_MOUNT.block("accept_mount", lab | values), tmp_path, variables, "password\n" * 2)
    assert node.check()["lost_mounts"] == {}


@pytest.mark.parametrize(
    ("recipe", "path", "content"),
    [
        (
            Page("docs/runbooks/pull-request.md").section("Show drift").block("with_login"),
            "sys/policies/acl/old",
            {"policy": 'path "old" { capabilities = ["read"] }'},
        ),
        (Page("docs/migration.md").block("with_login"), "operations/data/ledger/migration", {"data": {"format": 2}}),
    ],
    ids=["drift", "migration"],
)
def test_a_configurator_deletes_an_object_only_with_their_own_login(
    node, tmp_path, address, as_root, *, recipe, path, content
):
    steps = Page("docs/runbooks/programs.md").section("Logins for jobs").block("with_login()", address) + recipe
    (tmp_path / ".vault-token").write_text(as_root["VAULT_TOKEN"])
    node.root.write(path, content)

    def delete(agent):
        return run(steps, tmp_path, as_root | environment(tmp_path, **{"oidc-token": agent})).returncode

    assert (delete("false") != 0, node.root.read(path) is not None) == (True, True)
    assert (delete(f"echo {node.service.checkin.token(OPERATOR)}"), node.root.read(path)) == (0, None)
    assert node.service.server.client(as_root["VAULT_TOKEN"]).read("auth/token/lookup-self")


def search(address, home, variables):
    """Follow the steps that list the tokens. Return the tokens by accessor, and the errors that the reader sees."""
    steps = in_turn(REVOKE_ROOT.block("token/accessors", address)) + REVOKE_ROOT.block("token lookup")
    steps += in_turn(
        REVOKE_ROOT.block("sort -u").rstrip() + " >&2\n", REVOKE_ROOT.block("jq -c"), REVOKE_ROOT.block("rm -r")
    )
    result = run(steps, home, variables | {"TMPDIR": str(home)})
    return {token["accessor"]: token for token in map(json.loads, result.stdout.splitlines())}, result.stderr


def revoke(accessor, address, home, variables):
    output_of(
        REVOKE_ROOT.block("token revoke", {"<accessor>": accessor}), home, variables | {"VAULT_ADDR": address[PRODUCTION]}
    )


def test_an_orphan_token_is_listed_and_revoked_but_logins_and_lockers_are_not(node, tmp_path, address, as_root, each_shell):
    need("jq")
    before, _ = search(address, tmp_path, as_root)
    node.service.locker(node.service.login("ada"))
    orphan = node.root.write("auth/token/create-orphan", {"policies": ["configurator"]})["auth"]["accessor"]

    tokens, errors = search(address, tmp_path, as_root | each_shell)
    assert (tokens.keys() - before.keys(), errors) == ({orphan}, "")
    revoke(orphan, address, tmp_path, as_root)
    assert search(address, tmp_path, as_root) == (before, "")
    assert list(tmp_path.glob("tmp.*")) == []


def revoking_after_the_list(home, which):
    """Return an environment whose `bao list` revokes a token afterwards, as if that token had expired."""
    bao = server_binary()
    return environment(home, bao=f'{bao} "$@" || exit; [ "$1" != list ] || {bao} token revoke {which} > /dev/null')


def test_the_list_of_tokens_skips_one_that_expires_meanwhile(node, tmp_path, address, as_root):
    need("jq")
    gone = node.root.write("auth/token/create-orphan", {"policies": ["configurator"]})["auth"]["accessor"]
    variables = as_root | revoking_after_the_list(tmp_path, f"-accessor {gone}")

    tokens, errors = search(address, tmp_path, variables)

    assert (bool(tokens), gone in tokens) == (True, False)
    assert ("invalid accessor" in errors, "permission denied" in errors) == (True, False)


def test_the_reader_sees_an_error_if_the_root_token_expires(tmp_path, address, as_root):
    need("jq")
    variables = as_root | revoking_after_the_list(tmp_path, "-self")

    during, before = (search(address, tmp_path, variables) for _ in range(2))

    for tokens, errors in (during, before):
        assert (tokens, "permission denied" in errors) == ({}, True)


def test_a_generated_root_token_is_used_despite_the_login_of_a_team(node, tmp_path, address, as_root):
    steps = Page("docs/runbooks/generate-root.md").block("gpg --decrypt", address)
    variables = as_root | environment(tmp_path, gpg="true") | {"VAULT_TOKEN": "", "BAO_TOKEN": node.service.login("ada")}
    steps += "bao read -field=policies auth/token/lookup-self"

    assert run(steps, tmp_path, variables, f"{as_root['VAULT_TOKEN']}\n").stdout.strip() == "[root]"


def test_a_member_sees_their_entitlements_or_an_error(node, tmp_path, each_shell):
    need("curl")
    need("jq")
    checkin = node.service.checkin
    checkin.userinfo["valid"] = {"entitlements": [READER]}
    steps = VO_FOLDER.block("userinfo", {"https://aai.egi.eu/auth/realms/egi/protocol/openid-connect": checkin.issuer})

    def ask(agent):
        trust = {"CURL_CA_BUNDLE": str(node.service.server.cluster.ca_file)}
        return run(steps, tmp_path, environment(tmp_path, **{"oidc-token": agent}) | trust | each_shell)

    assert json.loads(ask("echo valid").stdout) == {"entitlements": [READER]}
    assert ask("false").returncode != 0
    with checkin.away():
        assert ask("echo valid").returncode != 0


def test_the_check_of_a_vo_folder_uses_only_the_logins_for_that_vo(node, tmp_path, address, as_root, each_shell):
    vo = "vo.reading.egi.eu"
    section = VO_FOLDER.section("Check who can read and write")
    values = address | {"vo.example.egi.eu": vo}
    write, read = section.block("a=1", values), section.block("a=2", values)
    (tmp_path / ".vault-token").write_text(as_root["VAULT_TOKEN"])

    def check(steps, login):
        return run(steps, tmp_path, as_root | environment(tmp_path, **{"secrets-for-vm": login}) | each_shell)

    assert [check(steps, "false").returncode for steps in (write, read)] == [1, 1]
    assert node.root.read(f"secrets/vos/{vo}/test") is None
    assert check(write, f"echo {node.service.login('ada', f'{vo}.writers')}").returncode == 0
    reader = check(read, f"echo {node.service.login('ben', vo)}")
    assert (reader.stdout, "permission denied" in reader.stderr) == ("1", True)
    node.root.delete(f"secrets/vos/{vo}/test")


def test_the_first_root_token_is_found_and_revoked_with_another_one(node, tmp_path, address, as_root):
    need("jq")
    server = node.service.server
    first, user = server.client(), server.client(node.service.login("ada"))
    server.root = as_root["VAULT_TOKEN"]  # for the other tests

    tokens, _ = search(address, tmp_path, as_root)
    (accessor,) = (name for name, token in tokens.items() if (token["policies"], token["expires"]) == (["root"], None))
    revoke(accessor, address, tmp_path, as_root)

    with pytest.raises(RefusedError, match="403"):
        first.read("auth/token/lookup-self")
    assert user.read("auth/token/lookup-self")


def test_all_logins_are_revoked_only_with_a_root_token(node, tmp_path, address, as_root):
    recipe = Page("docs/runbooks/logins-fail.md").block("lease revoke", address)
    token = node.service.login_with(node.service.checkin.token("ada@egi.eu"))
    user = node.service.server.client(token)

    assert run(recipe, tmp_path, as_root | {"VAULT_TOKEN": token}).returncode != 0
    assert user.read("auth/token/lookup-self")["ttl"] > 0

    output_of(recipe, tmp_path, as_root)
    with pytest.raises(RefusedError, match="403"):
        user.read("auth/token/lookup-self")
