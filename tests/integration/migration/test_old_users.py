"""Access of programs and users before a migration, after it, after the lab's inventory is applied, and after
close_old_access.

The fixture `states` goes through these stages once, and records the results for the tests.
"""

import json
from contextlib import contextmanager
from types import SimpleNamespace

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils import products
from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.programs.migration import uses
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import closing, old_access, old_service, survey
from ansible_collections.egi.secrets.plugins.plugin_utils.migration.target import Target
from testkit.local.configured import OPERATOR
from testkit.local.migration import POLICIES, client, declaration, moved, old_server, opened
from testkit.local.plugins import run_plugin
from testkit.local.servers import LOOPBACK, free_ports
from testkit.stand_ins.checkin import CLIENT, PORTAL, SERVICE_SUBJECT, WEB_CLIENT, checkin
from testkit.stand_ins.client_programs import WORKING, Programs
from testkit.stand_ins.old_vault import ALL, ENTITLEMENT, VO

pytestmark = pytest.mark.long
ADA = "ada@egi.eu"
CALLBACK = "https://vault-infn.lab.test:8200/ui/vault/auth/oidc/oidc/callback"
PATHS = {
    "own": f"secrets/users/{ADA}/x",
    "older": f"secrets/{ADA}/kept",
    "other's older": "secrets/ben@egi.eu/x",
    "vo": f"secrets/vos/{VO}/shared",
    "board": "secrets/board/x",
    "public": "secrets/public/x",
}


def add_awkward_objects(root, login):
    """Add objects that are hard to migrate.

    These include an extra rule in the `default` policy, a role without policies whose name the inventory also uses,
    and a web login that gets extra permissions through a group.
    """
    default = root.read("sys/policies/acl/default")["policy"]
    root.write("sys/policies/acl/default", {"policy": default + '\npath "secrets/public/*" { capabilities = ["read"] }'})
    root.write("auth/jwt/role/personal", {"role_type": "jwt", "user_claim": "sub", "bound_subject": ADA})
    root.write("sys/policies/acl/board", {"policy": f'path "secrets/board/*" {{ capabilities = {ALL} }}'})
    root.write("identity/group/name/web-members", {"type": "external", "policies": ["vo-members", "board"]})
    root.write("auth/oidc/config", login | {"oidc_client_id": WEB_CLIENT, "oidc_client_secret": "x", "default_role": "ui"})
    root.write("auth/oidc/role/ui", {"user_claim": "sub", "groups_claim": "entitlements", "allowed_redirect_uris": CALLBACK})
    root.write("auth/token/roles/orphans", {"allowed_policies": ["default"], "orphan": True})


class Users:
    """The users of one server."""

    def __init__(self, cluster, provider):
        self.cluster, self.provider, self.anybody = cluster, provider, client(cluster, "none")

    @property
    def programs(self):
        node, sign = self.cluster.servers[0], self.provider.token
        where = (f"https://{LOOPBACK}:{node.port}", node.fqdn, str(self.cluster.ca_file))
        return Programs(*where, sign(ADA), sign(ADA, azp=PORTAL), self.provider.service_token())

    def login(self, role="", subject=ADA, **claims):
        body = {"jwt": self.provider.token(subject, **claims), "role": role}
        try:
            return self.anybody.write("auth/jwt/login", body)["auth"]["client_token"]
        except RefusedError:
            return "refused"

    def web(self):
        asked = self.anybody.write("auth/oidc/oidc/auth_url", {"redirect_uri": CALLBACK})["data"]["auth_url"]
        back = self.provider.authorize(asked, ADA, entitlements=[ENTITLEMENT])
        return self.anybody._transport.send("GET", "auth/oidc/oidc/callback", params=back).json()["auth"]["client_token"]

    def child(self, parent, path="", **settings):
        return client(self.cluster, parent).write(f"auth/token/create{path}", settings)["auth"]["client_token"]

    def reads(self, token):
        """Return the names of the paths that a token may read; None if it is not valid."""

        def allowed(path):
            try:
                client(self.cluster, token).read(path)
            except RefusedError:
                return False
            return True

        return {name for name, path in PATHS.items() if allowed(path)} if allowed("auth/token/lookup-self") else None

    def rights(self, tokens):
        logins = {f"role {role}": self.login(role) for role in ("", "anybody", "demo", "personal")}
        logins |= {"web": self.web(), "stranger": self.login("", "guest@example.org", azp="stranger")}
        return {name: self.reads(token) for name, token in (logins | tokens).items()} | {"programs": self.programs.results()}


class KilledError(Exception):
    pass


@contextmanager
def interrupted_at_a_new_write(server, completed_writes):
    """Let a run make one change that no earlier run has made, and then kill it. Repeated runs thus stop at every change."""
    request, new = server.request, []

    def counted(method, path, *arguments, **options):
        if method in ("POST", "DELETE") and "close-old-access" not in path and (method, path) not in completed_writes:
            if new:
                raise KilledError
            new.append(path)
            completed_writes.add((method, path))
        return request(method, path, *arguments, **options)

    server.request = counted
    try:
        yield
    except KilledError:
        pass
    finally:
        server.request = request


@pytest.fixture(scope="module", params=["openbao", "vault"])
def states(request, people, authority, tmp_path_factory):
    product, directory, seen = products.product_named(request.param), tmp_path_factory.mktemp("users"), SimpleNamespace()
    seen.product = product
    with checkin(authority, *free_ports(1)) as provider:
        login = {"oidc_discovery_url": provider.issuer, "oidc_discovery_ca_pem": authority.ca_file.read_text()}
        declared = declaration(provider, authority, product)
        listed = run_plugin("check_config", declared=declared, policy_dir=str(POLICIES))
        target = Target(product, "2.7.2", listed["objects"], ["*@egi.eu"], [CLIENT], provider.issuer)
        with old_server(directory / "old", authority, provider, login, 5) as old:
            users, root = Users(old.cluster, provider), client(old.cluster, old.tokens["root"])
            add_awkward_objects(root, login)
            users.programs.store()
            batch = users.child(old.tokens["root"], "-orphan", type="batch", policies=["user", "board"], ttl="1h")
            tokens = {"old token": users.login("demo"), "batch": batch}
            seen.before = users.rights(tokens)
            seen.survey = " ".join(survey.report(old_service.survey(root, content=True), target).split())
            holder = opened(old, directory / "old.snap")
        with moved(old, holder, target, directory / "new", people=people, authority=authority) as new:
            users = Users(new.cluster, provider)
            seen.moved = users.rights(tokens)
            new.service.run(declared).succeeded()
            seen.applied = users.rights(tokens)
            seen.declared_role = users.reads(users.login("personal.new"))
            seen.drift = new.service.drift(declared)
            close(new, users, tokens, seen, lambda **changes: declaration(provider, authority, product, **changes))
    return seen


def close(new, users, tokens, seen, declaration_with):
    noted = new.cluster.directory / "uses.json"
    for _ in range(2):  # as after a restart of the unit
        uses.follow(new.audit_log.read_text().splitlines(), noted, 0)

    def step(name, **options):
        where = {"nodes": new.cluster.arguments, "ca_file": str(new.cluster.ca_file), "jwt": new.service.operator_token}
        return run_plugin(name, uses=[json.loads(noted.read_text())], token="", **where, **options)

    seen.status = step("read_old_access", until="2099-01-01").succeeded()["notes"]
    seen.refusal = step("close_old_access").refused()
    seen.proposed = yaml.safe_load("\n".join(seen.refusal.partition("egi.secrets.site:")[2].splitlines()[:-1]))
    trusted = {"vault_config_portals": seen.proposed["vault_config_portals"][:1], "vault_config_subjects": "*@egi.eu"}
    declared = declaration_with(**seen.proposed | trusted)
    new.service.run(declared).succeeded()
    seen.declared = users.rights(tokens)
    seen.check = step("close_old_access", check_mode=True).succeeded()["message"]

    owner, stranger = users.login("", "dan@egi.eu"), users.login("", "dan@egi.eu", azp="stranger")
    later = {
        "later login": users.login("demo", "ben@egi.eu"),
        "later orphan": users.child(new.service.root, "/orphans"),
        "owner": owner,
        "owner's child": users.child(owner),
        "owner's locker": users.child(owner, policies=["default"]),
        "stranger's locker": users.child(stranger, policies=["default"]),
        "operator": users.login("operator", OPERATOR),
    }
    server, completed_writes = new.service.log_in("configurator"), set()
    interrupts = seen.product == products.OPENBAO  # interruptions are slow, so only one product gets them
    while interrupts and ("DELETE", "operations/metadata/ledger/migration-0") not in completed_writes:
        with interrupted_at_a_new_write(server, completed_writes):
            closing.close(server, old_access.read(server))
    seen.message = step("close_old_access", shut_out=not interrupts).succeeded()["message"]
    seen.closed = users.rights(tokens | later)
    seen.last_plan = new.service.run(declared).succeeded()
    seen.with_slash = users.reads(users.login("", f"users/{ADA}"))
    seen.at_last = users.rights(tokens | later)


def test_permissions_are_unchanged_until_legacy_access_is_closed(states):
    assert states.before == {
        "role ": {"own", "public"},
        "role anybody": {"own", "public"},
        "role demo": {"older", "public"},
        "role personal": {"public"},
        "web": {"vo", "board", "public"},
        "stranger": {"public"},
        "old token": {"older", "public"},
        "batch": {"board", "public"},
        "programs": WORKING,
    }
    assert [states.moved, states.applied, states.declared] == [states.before] * 3


def test_a_declared_role_gets_nothing_from_an_old_policy_of_the_same_name(states):
    assert states.declared_role == {"own"}
    assert (states.drift["changed"], states.drift["grants"]) == (False, [])


def test_the_survey_compares_permissions_and_counts_inaccessible_secrets(states):
    for expected in (
        "policy:personal allows secrets/<subject>/* (read and write). Afterwards, no declared policy allows that.",
        "secrets/users/<subject>/* (read and write). Afterwards, declared policies allow all of it.",
        "Logins without a role get role:jwt/personal. They lose secrets/public/* (read).",
        "secrets/public/* (read). Afterwards, a login with this role is refused.",
        "Cannot work - After close_old_access: 1 secrets in the older layout",
        "2 secrets that no declared policy covers: 1 in secrets/users/guest@example.org/, 1 in team/.",
        "vault_config_older_folders: true",
        "By close_old_access: policy:personal, role:jwt/personal.",
    ):
        assert expected in states.survey


def test_the_status_counts_the_logins_of_each_client(states):
    clients = {each.partition(" since")[0]: "lock it out" in each for each in states.status if each.startswith("Client")}

    assert clients == {
        "Client portal with role:jwt/anybody, 14 logins": True,
        "Client pipeline with role:jwt/anybody, 4 logins": True,
        "Client stranger with role:jwt/anybody, 2 logins": True,
        "Client fedcloud-cli with role:jwt/anybody, 4 logins": False,
        "Client fedcloud-cli with role:jwt/demo, 4 logins": True,
        "Client fedcloud-cli with role:jwt/personal, 2 logins": False,
        "Client vault-web with role:oidc/ui, 2 logins": False,
    }


def test_close_old_access_lists_locked_out_clients_and_proposes_inventory_entries(states):
    assert "add -e shut_out=true. Nothing was changed." in states.refusal
    assert states.proposed == {
        "vault_config_portals": [{"name": name, "client_id": name} for name in ("portal", "stranger")],
        "vault_config_service_accounts": [{"name": "pipeline", "client_id": "pipeline", "subject": SERVICE_SUBJECT}],
        "vault_config_subjects": ["*@example.org"],
        "vault_config_older_folders": True,
    }
    assert [line.split()[1] for line in states.check.splitlines() if line.startswith(("  Client", "  The"))] == ["stranger"]


def test_after_close_old_access_only_the_inventory_grants_permissions(states):
    ended = ("role anybody", "stranger", "old token", "later login", "later orphan", "owner's child", "stranger's locker")

    assert states.closed == {
        **dict.fromkeys(ended),
        **{name: set() for name in ("batch", "owner", "owner's locker", "operator")},
        **{name: {"own", "older"} for name in ("role ", "role demo", "role personal")},
        "web": {"own", "older", "vo"},
        "programs": WORKING,
    }
    assert states.at_last == states.closed


def test_openbao_denies_folder_access_to_a_subject_that_contains_a_slash(states):
    assert bool(states.with_slash) == (states.product == products.VAULT), "docs/migration.md states this limit"


def test_close_old_access_reports_remaining_access(states):
    for expected in ("Still valid until they expire: batch tokens", "to keep their users' lockers", "role of auth/oidc"):
        assert expected in states.message
    assert [each["id"] for each in states.last_plan["plan"]] == ["config:oidc", "role:oidc/ui"]
    assert [each for each in states.last_plan["foreign"] if not each.startswith("audit:")] == ["mount:team"]
