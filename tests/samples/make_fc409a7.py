"""Wrote the samples in fc409a7/. It imports the code and the test helpers of that commit, so it runs only there:

    mkdir .cache/fc409a7 && git archive fc409a7 | tar -x -C .cache/fc409a7 && cd .cache/fc409a7
    VAULT_TEST_BINARY=$PWD/../openbao/bao PYTHONPATH=.:roles/endpoint_failover/files \\
        python ../../tests/samples/make_fc409a7.py NEW_DIRECTORY

One server is initialised, configured, used and rekeyed. Then it is backed up, so all samples belong to one service.
"""

import json
import os
import shutil
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from unittest import mock

from cryptography.hazmat.primitives import serialization

import tests.conftest  # noqa: F401 - makes the collection known, so it comes first

# isort: split
from endpoint_failover import move_requests

from ansible_collections.egi.secrets.plugins.module_utils import bundle as bundles
from ansible_collections.egi.secrets.plugins.module_utils.backup import audit, opened, package, send, settings, verify
from tests.integration import test_backup, test_delivery, test_generate_root, test_rekey
from tests.integration import test_endpoint_failover as failover
from tests.integration.ceremony import OPERATORS, Ceremony
from tests.integration.configured import OPERATOR, Configured, Provider, declared
from tests.integration.plugins import REPOSITORY
from tests.integration.servers import Authority, Cluster, server_binary
from tests.pgp_homes import PgpHome
from tests.unit.endpoint_failover import servers

SECRETS = {
    "secrets/users/ada@egi.eu/app/db": {"password": "sesame-4711 äß✓", "port": 5432},
    "secrets/vos/vo.one/shared": {"key": "line one\nline two\n"},
}


def save(name, content):
    (OUT / name).parent.mkdir(parents=True, exist_ok=True)
    (OUT / name).write_text(content if isinstance(content, str) else json.dumps(content, indent=2) + "\n")


def configure(ceremony):
    service = Configured(ceremony.cluster, Provider(), REPOSITORY / "files/policies", ceremony.root_token().reveal())
    declaration = declared(service.provider)
    declaration["roles"] = [role for role in declaration["roles"] if role["auth"] != "approle"]
    declaration["services"] = [{"name": name, "addresses": ["127.0.0.1"]} for name in ("checker", "backup")]
    login = declaration["auth"][0]
    login["secret_settings"] = {"bound_issuer": login["settings"].pop("bound_issuer")}  # so that the ledger has a hash
    service.run(declaration).succeeded()
    for path, values in SECRETS.items():
        service.client().write(path, values)
    save("secrets.json", SECRETS)
    key = service.provider._key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    save("keys/provider.pem", key.decode())
    return service


def move_a_name(configured, place, stack):
    """An operator holds infn, and three checkers move the name from there to ifca. Then iisas fails."""
    service = failover.Service(configured, place, servers.free_port(list(failover.SITES.values())))
    for site, address in failover.SITES.items():
        service.sites[site] = stack.enter_context(servers.TcpServer(service.forward, address, service.port))
    _, checker_settings = stack.enter_context(contextmanager(failover.zone.__wrapped__)(service, place))
    with failover.checkers(checker_settings) as runs:
        failover.hold(service, "infn", state="held", why="a new disk")
        failover.hold(service, "iisas", state="held", duration="1h", why="a reboot")

        def all_know():
            leases = [run.checker.memory.leases.get(failover.NAME) for run in runs.values()]
            return all(each and each.value and each.value.phase == "done" for each in leases)

        servers.eventually(all_know)
        service.sites["iisas"].behave = servers.resetting  # so that the memory has an alarm
        servers.eventually(lambda: all(run.checker.memory.alarms for run in runs.values()))
        time.sleep(3)  # until they have written their files
    mover = next(site for site, run in runs.items() if run.checker.memory.names[failover.NAME].last)
    move_requests.add(place / mover / "state", {failover.NAME: "infn"}, 60)
    for name in ("state/memory.json", "state/token.json", "state/wishes.json", "role-id", "secret-id"):
        save(f"checker/{Path(name).name}", (place / mover / name).read_text())


def generate_root(ceremony):
    turns = test_generate_root.Turns(ceremony)
    turns.turn("bob")
    save("root/begun.json", turns.record)
    turns.turn("alice")
    turns.token("alice").succeeded()
    save("root/done.json", turns.record)
    save("root/root-token.asc", turns.token_file.read_text())
    turns.discard_root()


def rekey(ceremony):
    """From 2 of 3 shares to 3 of 3."""
    turns, write = test_rekey.Rekey(ceremony), bundles.write

    def keep_a_copy(path, text):
        write(path, text)
        if json.loads(text).get("previous"):
            save("bundles/2-previous.json", text)

    with mock.patch.object(bundles, "write", keep_a_copy):
        turns.run("alice", "bob", threshold=3)
        save("bundles/2-pending.json", ceremony.bundle_file.read_text())
        turns.run("carol", threshold=3)
    turns.compare(threshold=3)


def documents(client, folder=""):
    for name in client.names(f"operations/metadata/{folder}"):
        if name.endswith("/"):
            yield from documents(client, folder + name)
        else:
            yield folder + name, client.read(f"operations/data/{folder}{name}")["data"]


def back_up(ceremony, login, host_key, place):
    """infn takes a backup, and ifca receives and verifies it. The operators rehearse a restore."""
    member = ceremony.cluster.arguments[0]
    for folder in ("bin", "infn/approle", "infn/logs", "ifca/storage"):
        (place / folder).mkdir(parents=True)
    (place / "bin/ssh").write_text(test_backup.SSH)
    (place / "bin/ssh").chmod(0o755)
    os.environ["PATH"] = f"{place}/bin:{os.environ['PATH']}"
    for name, value in login.items():
        (place / "infn/approle" / name).write_text(value)
    (place / f"infn/logs/audit.log-{time.strftime('%Y%m%d')}-{time.time():.0f}").write_text("an entry\n")
    receiver = {"name": "ifca", "address": f"{place}/ifca", "port": 22, "pgp_key": host_key.gpg("-a", "--export").decode()}
    given = {
        "members": [{"name": member["name"], "url": member["url"], "address": member["connect_address"]}],
        "receivers": [receiver],
        "operators": [Path(each["pgp_key_file"]).read_text() for each in ceremony.operators],
        "binary": str(server_binary()),
        "bundles": str(ceremony.controller),
        "storage": str(place / "ifca/storage"),
        "audit_logs": str(place / "infn/logs"),
        "audit_days": {"infn": 60},
        **{"interval": 3600, "turns": 1, "limit": 10**9, "hourly": 48, "daily": 30, "monthly": 12},
    }
    for name in ("infn", "ifca"):
        (place / name / "settings.json").write_text(json.dumps({"host": name, **given}))
        (place / name / package.HOME).symlink_to(host_key.path)
        shutil.copy(ceremony.cluster.ca_file, place / name)
    infn, ifca = settings.load(place / "infn"), settings.load(place / "ifca")
    with mock.patch.object(audit, "_CHANGING", 0):
        assert send.run(infn, place / "infn", infn.receivers)["ifca"].problem == ""
    (backup,) = verify.run(ifca, place / "ifca")
    shares = {number: ceremony.clear_share(number).reveal() for number in (1, 2, 3)}
    with opened.opened(ifca, place / "ifca", backup.name, "") as copy, ThreadPoolExecutor() as pool:
        pool.submit(opened.serve, copy, place / "ifca", place / "socket")
        servers.eventually(lambda: opened.ask(place / "socket", {"shares": shares}))
    save("backup/state/rehearsal.json", (place / "ifca/rehearsal.json").read_text())
    shutil.copytree(ifca.storage, OUT / "backup/received", ignore=shutil.ignore_patterns(".*"))
    for name in ("sent.json", "audit.json"):
        save(f"backup/state/{name}", (place / "infn" / name).read_text())


def main(place, stack):
    homes = {name: PgpHome.create() for name in (*OPERATORS, "ifca")}
    for name, home in homes.items():
        stack.callback(home.destroy)
        home.make_key(name, expire="never")
        save(f"keys/{name}.asc", home.gpg("--armor", "--export-secret-keys").decode())
    authority = Authority(place)
    cluster = Cluster(place, ["one"], authority)
    authority.issue(cluster.servers[0].fqdn, "localhost")
    stack.callback(cluster.stop)
    cluster.start()
    ceremony = Ceremony(cluster, {name: homes[name] for name in OPERATORS}, place / "controller")
    ceremony.stand_up()
    save("bundles/1.json", ceremony.bundle_file.read_text())
    service = configure(ceremony)
    save("user-data", test_delivery.user_data(service, "app/db", "vo=secrets/vos/vo.one/shared", "--service", "app"))
    (place / "checkers").mkdir()
    move_a_name(service, place / "checkers", stack)
    generate_root(ceremony)
    rekey(ceremony)
    # Otherwise the lock has the name of this machine.
    with mock.patch("socket.gethostname", lambda: "laptop"), mock.patch("getpass.getuser", lambda: "alice"):
        ceremony.run("run_lock", jwt=service.operator_token, people={OPERATOR: "alice"}).succeeded()
    root, role = service.client(), "auth/approle/role/backup"
    save("operations.json", dict(documents(root)))
    login = {
        "role-id": root.read(f"{role}/role-id")["role_id"],
        "secret-id": root.write(f"{role}/secret-id", {})["data"]["secret_id"],
    }
    ceremony.revoke_root(*OPERATORS).succeeded()
    save("bundles/2.json", ceremony.bundle_file.read_text())
    back_up(ceremony, login, homes["ifca"], place / "backup")


if __name__ == "__main__":
    OUT = Path(sys.argv[1]).absolute()
    OUT.mkdir()
    with tempfile.TemporaryDirectory() as directory, ExitStack() as cleanup:
        main(Path(directory), cleanup)
