"""Two hosts with the backup program: one takes the backups of a real server, and the other stores them."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Settings, load
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import package, send, storage, verify
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import control_socket
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.initialise import Plan, make_bundle
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.pgp import PublicKey
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets
from testkit.authority import Authority
from testkit.local.configured import Configured
from testkit.local.servers import Cluster, server_binary
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.waiting import wait_for

PROGRAM = ROOT / "plugins"
SSH = f"""#!/bin/sh
# ssh … secrets-backup@<settings of the receiver> <request>
for last; do before=$request; request=$last; done
export SSH_ORIGINAL_COMMAND="$request" PYTHONPATH={PROGRAM}
exec {sys.executable} -c '
import sys
from pathlib import Path
from module_utils.node_api import settings
from module_utils.programs.backup import main
known = settings.load(Path(sys.argv.pop().partition("@")[2]))
settings.load = lambda: known
sys.exit(main.main())' receive infn "$before"
"""
# A script that restores a backup and waits for shares. Arguments: settings, state, backup, folder, socket.
OPEN = """
import sys
from pathlib import Path
from module_utils.node_api import settings
from module_utils.programs.backup import opened
directory, state, name, folder, place = sys.argv[1:]
with opened.opened(settings.load(Path(directory)), Path(state), name, folder) as copy:
    opened.serve(copy, Path(state), Path(place))
"""


def bundle_of(shares: int) -> Bundle:
    """Return an unseal bundle whose shares nobody can decrypt."""
    key, plan = (
        PublicKey("A" * 40, "alice", b"\x99", None),
        Plan("test", [Operator("alice", "a", shares)], 2 if shares > 1 else 1, "alice"),
    )
    return make_bundle(["gQ=="] * shares, "hA==", plan, {"alice": key}, "2026-11-22T23:00:00Z")


@dataclass
class BackupHost:
    """A host with the program's settings and state."""

    settings: Settings
    state: Path
    pgp: PgpHome


@dataclass
class BackupSites:
    """infn takes the backups, ifca stores them."""

    infn: BackupHost
    ifca: BackupHost
    operator: PgpHome

    def send(self) -> str:
        """Send a backup, and return what went wrong."""
        return send.run(self.infn.settings, self.infn.state, self.infn.settings.receivers)["ifca"].problem

    def stored(self) -> list[storage.Stored]:
        return verify.run(self.ifca.settings, self.ifca.state)

    def file(self, backup: storage.Stored) -> Path:
        return self.ifca.settings.storage / backup.name


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Configured]:
    directory = tmp_path_factory.mktemp("service")
    cluster = Cluster(directory, ["one"], Authority(directory))
    with Configured.running(cluster, Path(shutil.copytree(ROOT / "files/policies", directory / "policies"))) as service:
        service.run().succeeded()
        yield service


@pytest.fixture
def sites(service: Configured, people: dict[str, PgpHome], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> BackupSites:
    homes = dict(zip(("infn", "ifca", "alice"), people.values(), strict=True))
    keys = {name: home.export(tmp_path / f"{name}.asc").read_text() for name, home in homes.items()}
    hosts = {}
    receiver = {"name": "ifca", "address": str(tmp_path / "ifca"), "port": 22, "pgp_key": keys["ifca"]}
    member = service.cluster.arguments[0]
    for name in ("infn", "ifca"):
        directory, state = tmp_path / name, tmp_path / f"{name}-state"
        for folder in (directory / "bundles", directory / "storage", state):
            folder.mkdir(parents=True)
        (directory / "ca.crt").write_text(service.cluster.ca_file.read_text())
        (directory / "bundles/unseal-bundle.json").write_text(bundle_of(1).render())
        (state / package.HOME).symlink_to(homes[name].path)
        raw_settings = {
            "host": name,
            "members": [{"name": member["name"], "url": member["url"], "address": member["connect_address"]}],
            "receivers": [receiver] if name == "infn" else [],
            "operators": [keys["alice"]],
            "binary": str(server_binary()),
            "bundles": str(directory / "bundles"),
            "storage": str(directory / "storage"),
            **{"interval": 3600, "turn": 0, "turns": 1, "limit": 10**9, "hourly": 48, "daily": 30, "monthly": 12},
        }
        (directory / "settings.json").write_text(json.dumps(raw_settings))
        hosts[name] = BackupHost(load(directory), state, homes[name])
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/ssh").write_text(SSH)
    (tmp_path / "bin/ssh").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:{os.environ['PATH']}")
    role, policy = "auth/approle/role/copies", "service-backup"
    client = service.client()
    client.write(f"sys/policies/acl/{policy}", {"policy": (service.policy_dir / f"{policy}.hcl").read_text()})
    client.write(role, {"token_policies": [policy], "token_no_default_policy": True, "token_ttl": "20m"})
    login = tmp_path / "infn/approle"
    login.mkdir()
    (login / "role-id").write_text((client.read(f"{role}/role-id") or {})["role_id"])
    (login / "secret-id").write_text(client.write(f"{role}/secret-id", {})["data"]["secret_id"])
    return BackupSites(hosts["infn"], hosts["ifca"], homes["alice"])


@pytest.fixture
def opened_backup(
    sites: BackupSites, service: Configured, tmp_path: Path
) -> Iterator[Callable[[str], Callable[..., dict[str, Any]]]]:
    """Return a function that restores the newest backup for a folder, and sends requests to the program that has it open."""
    running: list[subprocess.Popen[bytes]] = []

    def start(folder: str) -> Callable[..., dict[str, Any]]:
        assert sites.send() == ""
        name, place = sites.stored()[-1].name, tmp_path / "open"
        arguments = [str(sites.ifca.settings.directory), str(sites.ifca.state), name, folder, str(place)]
        environment = os.environ | {"PYTHONPATH": str(PROGRAM)}
        running.append(subprocess.Popen([sys.executable, "-c", OPEN, *arguments], env=environment))
        wait_for(place.exists, 60, lambda: "the backup is not open")

        def ask(**request: Any) -> dict[str, Any]:
            response = control_socket.ask(place, request)
            assert response is not None
            return response

        return ask

    yield start
    for process in running:
        process.kill()
        process.wait()


def restore(service: Configured, ask: Callable[..., dict[str, Any]]) -> dict[str, Any]:
    with lost_secrets.writer(service.client(), ask()["folder"], ask()["suffix"]) as login:
        state = ask(shares={"1": service.share}, login=login)
    assert state["problem"] == ""
    return state
