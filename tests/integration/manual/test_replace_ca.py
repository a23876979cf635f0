"""A CA expires, the programs of a node report it, and an operator follows docs/runbooks/replace-ca.md."""

import datetime as dt
import json
import time

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.health.mutes import read as read_mutes
from ansible_collections.egi.secrets.plugins.module_utils.node_api.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.programs.heartbeat import main as heartbeat
from ansible_collections.egi.secrets.plugins.module_utils.programs.node_check.main import metrics
from shared.heartbeats import receiving
from shared.manual import Page
from tests.integration.configured import OPERATOR
from tests.integration.manual.terminal import PRODUCTION, environment, run
from tests.integration.programs.test_users_path import started
from tests.integration.reconcile.test_review import declared
from tests.integration.servers import wait_for
from tests.system_programs import need
from tests.unit.module_utils.health import service as simulated
from tests.unit.module_utils.health.service import LAST, NODES

pytestmark = pytest.mark.long

PAGE = Page("docs/runbooks/replace-ca.md")
CHECK = "PkiIssuerExpires"
OLD_RULE = 'path "pki/issue/web" {\n  capabilities = ["update"]\n}\n'
CLIENT_LOGIN = {
    "vault_config_policies": [{"name": "issuing", "file": "issuing.hcl"}],
    "vault_config_roles": [
        {"auth": "approle", "name": "issuing", "settings": {"token_policies": ["issuing"], "token_ttl": "10m"}},
    ],
}


def mount(path, ttl):
    root = {"common_name": f"CA of {path}", "ttl": ttl, "key_type": "ec"}
    role = {"allowed_domains": ["example.org"], "allow_subdomains": True, "max_ttl": "72h"}
    objects = {"root/generate/internal": root, "roles/web": role}
    return {"path": path, "type": "pki", "tune": {"max_lease_ttl": "3650d"}, "objects": objects}


@pytest.fixture
def node(tmp_path_factory, monkeypatch):
    with started(tmp_path_factory.mktemp("ca")) as node:
        monkeypatch.setattr(heartbeat.sharing.settings, "load", lambda _: node.known)
        yield node


def apply(node, mounts, rules=OLD_RULE, remove=()):
    """Apply an inventory as an operator, with the action that the playbook apply_config runs."""
    service, folder = node.service, node.file.parent
    (folder / "issuing.hcl").write_text(rules)
    declaration = declared(service, vault_config_mounts=mounts, **CLIENT_LOGIN)
    options = {"jwt": service.checkin.token(OPERATOR), "policy_dir": str(folder), "remove": list(remove)}
    assert service.server.run(declaration, **options).succeeded()["problems"] == []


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
    assert node.check()["issuers"] == {"validity": {}, "errors": {}}
    assert [path for path in asked if not path.startswith(("sys/", "auth/"))] == []

    apply(node, [{"path": "empty", "type": "pki"}, mount("team/pki", "3650d"), mount("limited", "3650d")])
    assert set(node.check()["issuers"]["validity"]) == {"team/pki", "limited"}
    assert reported(node, receiver) == ([], [], set())

    node.root.write("sys/quotas/rate-limit/tight", {"path": "limited/", "rate": 1, "interval": "1h"})
    node.check()  # uses the only request
    (problem,), _, silent = reported(node, receiver)
    assert ("cannot read limited/cert/ca: HTTP 429" in problem, silent) == (True, {LAST})
