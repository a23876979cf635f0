"""A CA expires or is lost, the programs of a node report it, and an operator follows docs/engines.md."""

import datetime as dt
import json
import time

import pytest
import yaml
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.health.mutes import read as read_mutes
from ansible_collections.egi.secrets.plugins.module_utils.node_api.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.programs.heartbeat import main as heartbeat
from ansible_collections.egi.secrets.plugins.module_utils.programs.node_check.main import metrics
from testkit.local.configured import OPERATOR
from testkit.local.recipes.own_cas import OLD_RULE, apply, mount, operators_shell, run_config
from testkit.local.recipes.shells import PRODUCTION, environment, run
from testkit.local.users_path import started
from testkit.manual import Page
from testkit.stand_ins.checkin import CLIENT
from testkit.stand_ins.heartbeats import receiving
from testkit.system_programs import need
from testkit.unit import simulated_nodes as simulated
from testkit.unit.simulated_nodes import LAST, NODES
from testkit.waiting import wait_for

pytestmark = pytest.mark.long

PAGE = Page("docs/engines.md").section("Replace the CA")
CHECK = "PkiIssuerExpires"


@pytest.fixture
def node(tmp_path_factory, monkeypatch):
    with started(tmp_path_factory.mktemp("ca")) as node:
        monkeypatch.setattr(heartbeat.sharing.settings, "load", lambda _: node.known)
        yield node


def reported(node, receiver, mutes=None):
    """Run the programs of the nodes. Return the status's problems, the failing metrics, and the silent heartbeats.

    The rest of the hosts' state, such as their disks and units, is simulated.
    """
    node.check(300)
    changes = {"users_path": json.loads(node.file.read_text()), "state": {"time": time.time()}}
    settings = {"members": [{"node": name, "url": receiver.urls[name]} for name in NODES], "interval": 60, "mutes": mutes}
    settings |= {"service_url": "", "warning_url": "", "proxy": ""}
    for _ in range(2):  # in the second round, each node has the records of the others
        began = time.monotonic()
        for name in NODES:
            heartbeat.beat(simulated.facts(name, **changes), settings | {"node": name}, node.file.with_name(name))
    status = simulated.status(dict.fromkeys(NODES, changes), mutes=read_mutes(mutes, {}, time.time())[0])
    lines = metrics(simulated.facts(LAST, **changes))
    return (
        [f"{each.check.name}: {each.what}" for each in status.todo],
        [line for line in lines if line.startswith("secrets_health_check") and line.endswith(" 1")],
        set(NODES) - receiver.called_since(began),
    )


@pytest.fixture
def receiver():
    with receiving("127.0.0.1", NODES) as receiver:
        yield receiver


def test_an_expired_ca_is_reported_and_replaced_with_the_runbook(node, receiver, tmp_path):
    need("openssl")
    address = {PRODUCTION: node.service.environment["VAULT_ADDR"]}
    shell = environment(tmp_path) | {
        "VAULT_CACERT": str(node.service.server.cluster.ca_file),
        "VAULT_ADDR": address[PRODUCTION],
    }
    download, verify = PAGE.block("pki-2/cert/ca", address), PAGE.block("openssl verify")
    assert reported(node, receiver) == ([], [], set())
    old = mount("pki", "10s")
    apply(node, [old])
    client = node.service.service("issuing")
    wait_for(lambda: (found := node.check(300))["time"] > found["issuers"]["validity"]["pki"]["not_after"], 60)

    with pytest.raises(RefusedError, match="beyond the expiration of the CA certificate"):
        node.service.server.client(client).write("pki/issue/web", {"common_name": "a.example.org"})
    (problem,), (metric,), silent = reported(node, receiver)
    assert problem.startswith(f"{CHECK}: The CA of the mount pki/ expired at ")
    assert metric == f'secrets_health_check{{check="{CHECK}",severity="warning",scope="service",mount="pki"}} 1'
    assert (silent, f"{CHECK} seen by {LAST}" in receiver.reasons[LAST]) == ({LAST}, True)

    # Before the new mount exists, the commands fail and overwrite nothing.
    (tmp_path / "new-ca.pem").write_text("kept")
    assert run(download, tmp_path, shell).returncode != 0
    assert run(verify, tmp_path, shell | {"VAULT_TOKEN": client}).returncode != 0
    assert (tmp_path / "new-ca.pem").read_text() == "kept"

    (new,) = yaml.safe_load(PAGE.block("vault_config_mounts", address))["vault_config_mounts"]
    new_rule = PAGE.block('path "pki-2/')
    apply(node, [old, new], OLD_RULE + new_rule)
    downloaded = run(download, tmp_path, shell)
    assert (downloaded.returncode, "Example CA 2" in downloaded.stdout) == (0, True), downloaded.stderr
    verified = run(verify, tmp_path, shell | {"VAULT_TOKEN": client})
    assert (verified.returncode, verified.stdout) == (0, "stdin: OK\n"), verified.stderr
    assert reported(node, receiver) == ([problem], [metric], {LAST})

    until = {"2027-03-01": f'"{dt.datetime.now(dt.UTC).date() + dt.timedelta(days=30)}"'}
    mutes = yaml.safe_load(PAGE.block("monitoring_muted_warnings", until))["monitoring_muted_warnings"]
    assert reported(node, receiver, mutes) == ([], [metric], set())

    apply(node, [new], new_rule, yaml.safe_load(PAGE.block("vault_config_remove"))["vault_config_remove"])
    assert "pki/" not in node.root.read("sys/mounts")
    assert reported(node, receiver) == ([], [], set())


def test_only_declared_pki_mounts_are_read_and_an_unreadable_one_stops_no_other_check(node, receiver, monkeypatch):
    asked, send = [], Api.anonymous
    monkeypatch.setattr(Api, "anonymous", lambda api, *args, **more: asked.append(args[1]) or send(api, *args, **more))
    node.root.write("sys/mounts/foreign", {"type": "pki"})
    assert node.check()["issuers"] == {"validity": {}, "errors": {}, "lost": []}
    assert [path for path in asked if not path.startswith(("sys/", "auth/"))] == []

    apply(node, [{"path": "empty", "type": "pki"}, mount("team/pki", "3650d"), mount("limited", "3650d")])
    assert set(node.check()["issuers"]["validity"]) == {"team/pki", "limited"}
    assert reported(node, receiver) == ([], [], set())

    node.root.write("sys/quotas/rate-limit/tight", {"path": "limited/", "rate": 1, "interval": "1h"})
    node.check()  # uses the only request
    (problem,), _, silent = reported(node, receiver)
    assert ("cannot read limited/cert/ca: HTTP 429" in problem, silent) == (True, {LAST})


def test_a_role_that_would_outlive_its_ca_is_reported(node, receiver):
    short = mount("pki", "200d")
    short["objects"] |= {"roles/other": {"max_ttl": "3650d"}}  # by default, it issues for the 32 days of the mount
    apply(node, [short])
    assert reported(node, receiver) == ([], [], set())

    short["objects"]["roles/web"] |= {"ttl": "395d", "max_ttl": "395d"}
    apply(node, [short])

    with pytest.raises(RefusedError, match="beyond the expiration of the CA certificate"):
        node.root.write("pki/issue/web", {"common_name": "a.example.org"})
    (problem,), _, silent = reported(node, receiver)
    assert ("the role web does not work, unless you shorten its ttl" in problem, silent) == (True, {LAST})
    assert node.check(300)["issuers"]["validity"]["pki"]["lifetimes"] == {"web": 395 * 86_400, "other": 32 * 86_400}


def own_role():
    """Return the variables of the policy and the role `pki-admin` in docs/engines.md."""
    found = yaml.safe_load(
        Page("docs/engines.md").block("name: pki-admin", {"<your subject>": OPERATOR, "oidc-agent": CLIENT})
    )
    settings = found["vault_config_roles"][0]["settings"]
    settings |= {name: trust_as_template(settings[name]) for name in ("user_claim", "bound_audiences")}
    return {name: each for name, each in found.items() if name != "vault_config_mounts"}


def test_a_lost_ca_is_reported_until_it_is_imported_with_the_runbook(node, receiver, tmp_path):
    page, paste = PAGE.section("If the mount has lost its CA"), operators_shell(node, tmp_path)
    mounts = [mount("pki", "3650d"), {"path": "issuing", "type": "pki"}, {"path": "waiting", "type": "pki"}]
    mounts[0]["objects"]["root/generate/internal"]["issuer_name"] = "first"
    apply(node, mounts)
    request = node.root.write("issuing/intermediate/generate/internal", {"common_name": "Issuing", "key_type": "ec"})
    signed = node.root.write("pki/root/sign-intermediate", {"csr": request["data"]["csr"], "ttl": "365d"})["data"]
    node.root.write("issuing/intermediate/set-signed", {"certificate": signed["certificate"]})
    apply(node, mounts)
    assert reported(node, receiver) == ([], [], set())
    (tmp_path / "ca.pem").write_text(node.root.read("pki/cert/ca")["certificate"])
    for path in ("pki", "issuing"):
        node.root.delete(f"{path}/issuer/default")

    (failure,) = run_config(node, mounts, page.block('path "pki/'), logins=own_role())

    assert "engines.md#if-the-mount-has-lost-its-ca" in failure
    problems, failing, _ = reported(node, receiver)
    assert sorted(each.partition(" (")[0] for each in problems) == [
        f"{CHECK}: The mount {path}/ has lost its CA" for path in ("issuing", "pki")
    ]
    assert len(failing) == 2

    for commands in (page.block("pem_bundle"), page.block("bao patch", {"<name>": "first"})):
        assert (pasted := paste(commands)).returncode == 0, pasted.stderr
    apply(node, mounts[:1], remove=["mount:issuing"])
    assert node.root.write("pki/issue/web", {"common_name": "a.example.org"})["data"]["certificate"]
    apply(node, mounts)  # a new mount at the same path has had no CA
    assert reported(node, receiver) == ([], [], set())


def test_an_expired_list_is_reported_unless_it_is_disabled(node, receiver):
    mounts = [mount("pki", "3650d"), mount("unused", "3650d")]
    mounts[0]["objects"]["config/crl"] = {"expiry": "2s", "auto_rebuild": False}
    mounts[1]["objects"]["config/crl"] = {"expiry": "1s", "auto_rebuild": False, "disable": True}
    apply(node, mounts)
    wait_for(lambda: (found := node.check(300))["time"] > found["issuers"]["validity"]["pki"]["list_until"] + 2, 60)

    (problem,), _, silent = reported(node, receiver)

    assert (problem.startswith(f"{CHECK}: The revocation list of the mount pki/ expired at "), silent) == (True, {LAST})
    mounts[0]["objects"]["config/crl"] = {}
    apply(node, mounts)
    assert reported(node, receiver) == ([], [], set())
