"""Steps whose work grows with the data. The tests make them slow on a real server."""

import io
import time

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import http_client, snapshot_download
from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import ServerError
from ansible_collections.egi.secrets.plugins.module_utils.snapshots.temporary import temporary_server
from ansible_collections.egi.secrets.plugins.plugin_utils import waiting
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import TimedOutError, Transport
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import users_path
from testkit.local.configured import Configured, declared
from testkit.local.plugins import run_plugin
from testkit.local.servers import Cluster, server_binary
from testkit.waiting import wait_for

FOREVER = float("inf")


@pytest.fixture(scope="module")
def service(tmp_path_factory, authority):
    cluster = Cluster(tmp_path_factory.mktemp("slow"), ["one"], authority)
    with Configured.running(cluster) as configured:
        configured.run().succeeded()
        yield configured


@pytest.fixture
def takes(monkeypatch):
    """Make a request time out unless it allows so many seconds. With `done`, the server has processed it nevertheless."""
    send = Transport.send

    def slow_down(request, seconds, *, done=False):
        def slowly(transport, method, path, *arguments, **options):
            if f"{method} {path}" != request or options.get("timeout", (0, 0))[1] >= seconds:
                return send(transport, method, path, *arguments, **options)
            if done:
                send(transport, method, path, *arguments, **options)
            raise TimedOutError

        monkeypatch.setattr(Transport, "send", slowly)

    return slow_down


def block(service, subject):
    connection = {"nodes": service.cluster.arguments, "ca_file": str(service.cluster.ca_file), "timeout": 30}
    return run_plugin("person", person=subject, state="blocked", jwt=service.operator_token, **connection)


def test_the_drift_check_waits_for_the_list_of_entities(service, takes):
    block(service, "first@egi.eu").succeeded()
    takes("LIST identity/entity/id", 100)
    found = service.drift().succeeded()
    assert "first@egi.eu" in [each["subject"] for each in found["blocked"]]


def test_a_snapshot_may_need_two_minutes_for_its_first_byte(service, takes):
    takes(f"GET {snapshot_download.PATH}", 120)
    service.client().download(snapshot_download.PATH, file := io.BytesIO())
    assert file.getvalue().startswith(b"\x1f\x8b")


@pytest.mark.parametrize(("path", "seconds"), [("identity/entity/id", FOREVER), ("auth/token/accessors", 100)])
def test_a_slow_list_does_not_prevent_a_block(service, takes, path, seconds):
    takes(f"LIST {path}", seconds)
    assert "is blocked. Verified" in block(service, f"user{seconds}@egi.eu").succeeded()["messages"][0]


def test_many_requests_print_their_progress(service, monkeypatch, capsys):
    monkeypatch.setattr(waiting, "FIRST_REPORT_DELAY", 0.0)
    monkeypatch.setattr(waiting, "REPORT_INTERVAL", 0.01)

    def call(number):
        if number == 3:
            wait_for(lambda: "one has processed 2 of 3 entries" in capsys.readouterr().err, 60)
        return number

    assert service.client().each([1, 2, 3], call) == [1, 2, 3]


@pytest.fixture
def extra_mount(service):
    wanted = declared(service.provider)
    wanted["mounts"].append({"path": "extra", "type": "kv"})
    service.run(wanted).succeeded()
    assert "extra" in users_path.known_mounts(service.client())


@pytest.mark.parametrize(("seconds", "done"), [(600, False), (FOREVER, True)])
def test_a_slow_removal_of_a_mount_succeeds(service, extra_mount, takes, seconds, done):
    takes("DELETE sys/mounts/extra", seconds, done=done)
    service.run(remove=["mount:extra"]).succeeded()
    assert "extra/" not in service.client().read("sys/mounts")


def test_an_unfinished_removal_of_a_mount_raises_no_alarm(service, extra_mount, takes):
    takes("DELETE sys/mounts/extra", FOREVER)
    assert "has not finished removing sys/mounts/extra" in service.run(remove=["mount:extra"]).refused()
    assert list(users_path.known_mounts(service.client())) == ["secrets"]


@pytest.mark.long
def test_a_temporary_server_accepts_an_upload_of_more_than_30_seconds(service, tmp_path, monkeypatch):
    snapshot, send = tmp_path / ("a long name " * 10) / "snap", http_client.UnixConnection.send
    snapshot.parent.mkdir()
    with snapshot.open("wb") as file:
        service.client().download(snapshot_download.PATH, file)

    def slowly(connection, data):
        send(connection, data)
        if b"/snapshot-force " in data:
            time.sleep(32)

    monkeypatch.setattr(http_client.UnixConnection, "send", slowly)
    with temporary_server(server_binary(), 100_000_000, snapshot.parent) as server:
        assert server.restore(snapshot) == (1, 1)
        assert list(snapshot.parent.rglob("vault.db"))
    assert list(snapshot.parent.iterdir()) == [snapshot]


@pytest.mark.long
def test_an_upload_that_the_server_ends_is_not_reported_as_a_timeout(tmp_path):
    (tmp_path / "snap").write_bytes(bytes(20_000_000))
    with temporary_server(server_binary(), 100_000_000) as server, pytest.raises(ServerError, match="ended the upload"):
        server.replace_data(tmp_path / "snap")
