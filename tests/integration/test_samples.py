"""Today's code opens what the release fc409a7 stored. tests/samples/README.md describes the samples."""

import json
import shutil
import time
from dataclasses import asdict, replace

import pytest
from cryptography.hazmat.primitives import serialization

from ansible_collections.egi.secrets.plugins.module_utils.node import root_record
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import (
    audit,
    opened,
    package,
    send,
    storage,
    verify,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import move_requests, state
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.cluster import ClusterClient
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.https import tls_context
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import View
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Site
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import lock
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import holds
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.operator_shares import OperatorShares
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import ledger
from testkit.authority import Authority
from testkit.local import delivery
from testkit.local.configured import ISSUER, Configured, Provider
from testkit.local.plugins import run_plugin
from testkit.local.servers import LOOPBACK, Cluster, server_binary
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.unit.failover import sites
from testkit.waiting import wait_for

SAMPLES = ROOT / "tests/samples/fc409a7"
(BACKUP,) = SAMPLES.glob("backup/received/*.backup")
NAME = "one.bao.test"
FOR_EVER = 10**6  # days


def text(name):
    return (SAMPLES / name).read_text()


def content(name):
    return json.loads(text(name))


def documents(folder):
    """Return the documents in a folder of the mount `operations`, by name."""
    return {path.removeprefix(folder): each for path, each in content("operations.json").items() if path.startswith(folder)}


def without_new_fields(found, stored):
    """Return `found` without the fields that were added since `stored` was written."""
    if isinstance(stored, dict):
        return {key: without_new_fields(found[key], each) for key, each in stored.items()}
    if isinstance(stored, list):
        return [without_new_fields(*pair) for pair in zip(found, stored, strict=True)]
    return found


def keyring(*names):
    home = PgpHome.create()
    try:
        home.gpg("--import", *(str(SAMPLES / f"keys/{name}.asc") for name in names))
        yield home
    finally:
        home.destroy()


@pytest.fixture(scope="module")
def operators():
    """One keyring with the keys of all operators."""
    yield from keyring("alice", "bob", "carol")


@pytest.fixture
def receiver():
    """The keyring of the host that received the backup."""
    yield from keyring("ifca")


# --- unseal bundles and root tokens


@pytest.mark.parametrize("name", ["1", "2-pending", "2-previous", "2"])
def test_all_fields_of_a_stored_bundle_are_read_and_its_shares_decrypted(name, operators):
    bundle = bundles.parse(text(f"bundles/{name}.json"), name)

    assert bundle.render() == text(f"bundles/{name}.json")
    for keys in (each.keys for each in (bundle, bundle.pending, bundle.previous) if each):
        shares = OperatorShares(keys, [str(operators.path)]).decrypt()
        assert len({share.reveal() for share in shares}) == keys.threshold


def test_the_newest_of_the_bundles_is_found():
    copies = {path.name: bundles.parse(path.read_text(), path.name) for path in SAMPLES.glob("bundles/*")}
    assert bundles.reconcile(copies).render() == text("bundles/2.json")


@pytest.mark.parametrize("name", ["root/begun.json", "root/done.json"])
def test_all_fields_of_a_stored_root_token_attempt_are_read(name):
    assert without_new_fields(json.loads(root_record.parse(text(name)).render()), content(name)) == content(name)


# --- backups


def test_a_backup_without_a_format_version_is_unpacked_completely(operators, tmp_path):
    manifest = package.unpack(BACKUP, tmp_path, operators.path)

    assert set(manifest) == {"taken", "index", "cluster_id", "version", "node", "sender", "audit"}
    assert manifest["audit"] == content("backup/received/infn.audit.json")["last"]
    assert (tmp_path / package.BUNDLE).read_text() == text("bundles/2.json")
    retired = bundles.retired_file(tmp_path / package.BUNDLE, content("bundles/1.json")["bundle_id"])
    assert retired.read_text() == text("bundles/1.json")


def test_verifying_the_sample_backup_reproduces_its_stored_result(receiver, tmp_path):
    received = tmp_path / "received"
    received.mkdir()
    shutil.copy(BACKUP, received)
    (tmp_path / package.HOME).symlink_to(receiver.path)
    settings = Settings("ifca", server_binary(), tmp_path, received, 3600, 10**9, 1, 1, 1, audit_days={"infn": FOR_EVER})

    (backup,) = verify.run(settings, tmp_path)

    assert backup.verified, backup.problem
    assert [backup] == storage.stored(BACKUP.parent)
    assert (
        content("backup/received/infn.audit.json").items() <= json.loads((received / "infn.audit.json").read_text()).items()
    )


def test_the_state_of_the_backup_program_is_read(tmp_path, monkeypatch):
    folder = SAMPLES / "backup/state"
    sent = content("backup/state/sent.json")
    monkeypatch.setattr(time, "time", lambda: sent["ifca"]["time"] + 1)

    assert without_new_fields({name: asdict(each) for name, each in send.read_sent(folder).items()}, sent) == sent
    assert opened.last_rehearsal(folder)["seal"] == storage.stored(BACKUP.parent)[0].seal

    ((name, (digest, _)),) = content("backup/state/audit.json").items()
    shutil.copy(folder / "audit.json", tmp_path)
    (tmp_path / name).touch()
    monkeypatch.undo()  # by the real clock, the file has changed too recently to be hashed, so the cached digest is used
    assert audit.digests(tmp_path, tmp_path) == {name: digest}


def test_a_missing_audit_file_is_found_with_the_stored_digests(tmp_path):
    shutil.copy(SAMPLES / "backup/received/infn.audit.json", tmp_path)
    audit.remember(tmp_path, "infn", {}, FOR_EVER, audit.Now(time.time(), 0))
    assert audit.problems(tmp_path, {"infn": FOR_EVER})["infn"]["missing"] == list(content("backup/state/audit.json"))


# --- the service in the backup


@pytest.fixture(scope="module")
def service(operators, tmp_path_factory):
    """A new server to which the backup was restored, as restore_cluster does, and which the operators have unsealed."""
    place, homes = tmp_path_factory.mktemp("restored"), [str(operators.path)]
    controllers = shutil.copy(SAMPLES / "bundles/2.json", place)
    backup = run_plugin(
        "open_backup", backup=str(BACKUP), directory=str(place / "opened"), gnupg_homes=homes, bundle_file=controllers
    ).succeeded()
    authority = Authority(place)
    cluster = Cluster(place, ["one"], authority)
    (server,) = cluster.servers
    authority.issue(server.fqdn, "localhost")
    provider = Provider()
    provider._key = serialization.load_pem_private_key(text("keys/provider.pem").encode(), None)
    try:
        cluster.start()
        where = {"socket": str(server.socket), "data_dir": str(server.directory / "raft")}
        run_plugin("restore_snapshot", snapshot=backup["snapshot"], **where).succeeded()
        server.restart()
        where = {"nodes": cluster.arguments, "ca_file": str(cluster.ca_file)}
        run_plugin("unseal", bundle_file=backup["bundles"][package.BUNDLE], gnupg_homes=homes, **where).succeeded()
        restored = Configured(cluster, provider, ROOT / "files/policies", root="none")
        wait_for(lambda: Configured.is_active(restored.client()), 60, server.journal)
        yield restored
    finally:
        cluster.stop()


def test_a_user_reads_her_secrets_and_those_of_her_vo(service):
    ada = service.log_in("vo.one", "ada@egi.eu", entitlements=["urn:one"])
    assert {path: ada.read(path) for path in content("secrets.json")} == content("secrets.json")


def test_all_managed_objects_in_the_stored_ledger_are_read(service):
    found, stored = ledger.read(service.log_in("operator")), documents("ledger/")

    assert found.hashes == stored.pop("secrets")["hashes"]
    assert ledger.matches(ISSUER, found.hashes["config:jwt:bound_issuer"])
    assert {kind: found.managed[kind] for kind in stored} == {
        kind: set(each["names"].split()) for kind, each in stored.items()
    }


def test_the_stored_lock_is_read_completely_and_respected(service):
    server, stored = service.log_in("operator"), documents("lock/")["run"]
    found = lock.read(server)
    other = replace(found.lease.run, process=replace(found.lease.run.process, pid=1))

    assert without_new_fields(asdict(found.lease), stored) == stored
    assert lock.decide(found, other, stored["since"], kept=0, take_over="", ended=lambda _: False) == "held"


def test_the_stored_holds_are_read_completely_and_one_expires(service):
    server, stored = service.log_in("operator"), documents("holds/")
    end = stored["iisas"]["until"]

    assert without_new_fields({site: asdict(hold) for site, hold in holds.active(server, end - 1).items()}, stored) == stored
    assert list(holds.active(server, end)) == ["infn"]


def test_a_checker_logs_in_and_reads_reports_holds_and_lease(service, tmp_path):
    name = sites.name_of(tmp_path, NAME, port=service.cluster.servers[0].port)
    settings = sites.settings_of(tmp_path, name, sites=dict.fromkeys(sites.SITES, Site(LOOPBACK)))
    settings = replace(settings, rules=replace(settings.rules, timeout=30.0))
    for file in ("role-id", "secret-id"):
        (tmp_path / file).write_text(text(f"checker/{file}"))
    checker = ClusterClient(settings, tls_context(str(service.cluster.ca_file)), "a boot")

    checker.log_in(["infn"])
    shared = checker.read_shared([NAME], ["infn"])

    views = {site: json.loads(documents("failover/views/")[site]["names"]) for site in ("infn", "ifca")}
    assert {site: view.names for site, (view, _) in shared.views.items()} == views
    assert without_new_fields(state.encode(shared.holds), documents("holds/")) == documents("holds/")
    lease = documents("failover/lease/")[NAME]
    assert without_new_fields(state.encode(shared.leases[NAME][0]), lease) == lease


# --- the checker's files


def test_all_fields_of_the_stored_checker_state_are_read():
    stored, file = content("checker/memory.json"), state.StateFile(SAMPLES / "checker")
    file.boot = stored["boot"]

    memory, answers = file.load()

    assert file.read_error == ""
    assert without_new_fields(state.encode(memory), stored["memory"]) == stored["memory"]
    assert without_new_fields(state.encode(answers), stored["answers"]) == stored["answers"]


def test_the_checker_uses_its_stored_token(tmp_path):
    settings, stored = sites.settings_of(tmp_path), content("checker/token.json")
    shutil.copy(SAMPLES / "checker/token.json", settings.state_dir)
    checker = ClusterClient(settings, tls_context(""), stored["boot"])
    assert checker.heartbeat(View()).headers["X-Vault-Token"] == stored["value"]


def test_a_request_to_move_a_name_is_read(monkeypatch):
    stored = content("checker/wishes.json")[NAME]
    monkeypatch.setattr(move_requests, "boot_id", lambda: stored["boot"])
    monkeypatch.setattr(time, "monotonic", lambda: stored["until"] - 1)
    assert move_requests.read(SAMPLES / "checker") == {NAME: "infn"}


# --- user data


def test_a_running_vm_gets_new_values(service, tmp_path):
    vm, server = delivery.Vm(tmp_path, text("user-data")), service.cluster.servers[0]
    file = tmp_path / "etc/egi-secrets.json"
    moved = {"service": f"https://localhost:{server.port}", "ca": server.ca_file.read_text()}
    file.write_text(json.dumps(json.loads(file.read_text()) | moved))
    tokens = delivery.user_data(service, "--tokens", "app/db", "vo=secrets/vos/vo.one/shared")

    code, journal = vm.start("-", tokens=tokens)

    assert code == 0, journal
    own, shared = content("secrets.json").values()
    assert vm.secrets == {"db/password": own["password"], "db/port": str(own["port"]), "vo/key": shared["key"]}


def test_wait_refuses_tokens_that_do_not_name_their_service(service, tmp_path):
    """Such tokens are from release 1.7.0 or older. A VM still opens them with the program in its own user data."""
    (tmp_path / "user-data").write_text(text("user-data").replace(":15599", f":{service.cluster.servers[0].port}"))
    result = delivery.secrets_for_vm(service, "--wait", str(tmp_path / "user-data"))
    assert (result.returncode, result.stdout, "this version of the program" in result.stderr) == (2, "", True), result.stderr
