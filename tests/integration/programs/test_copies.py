"""When a backup counts as copied, and what the errors of a copy show. It uses the real rclone."""

import hashlib
import os
import shutil
import threading
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from secrets import token_urlsafe

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import copies, storage
from testkit.local.servers import LOOPBACK, free_ports
from testkit.paths import ROOT
from testkit.system_programs import need

PAGE = b"<html>AccessDenied: permission denied. Please log in.</html>"
ERROR = b'<?xml version="1.0"?><Error><Code>%s</Code><Message>No</Message></Error>'
each_rclone = pytest.mark.parametrize("host", ["rclone", "new-rclone"], indirect=True)


class Endpoint(BaseHTTPRequestHandler):
    """An S3 server. `answers` replaces the status and the body of a method, as a proxy or a permission would."""

    def answer(self):
        objects, path = self.server.objects, self.path.partition("?")[0]
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if path == "/login":
            status, body = 200, PAGE
        elif self.command in self.server.answers:
            status, body = self.server.answers[self.command]
        elif self.command == "PUT":
            objects[path], status, body = body, 200, b""
        else:
            status, body = (200, objects[path]) if path in objects else (404, ERROR % b"NoSuchKey")
        self.send_response(status)
        self.send_header("Location", "/login")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_PUT = answer  # noqa: N815

    def log_message(self, *_):
        pass


@pytest.fixture
def s3():
    with ThreadingHTTPServer((LOOPBACK, 0), Endpoint) as server:
        server.objects, server.answers = {}, {}
        server.config = f"[remote]\ntype = s3\nprovider = Other\nendpoint = http://{LOOPBACK}:{server.server_port}\n"
        server.config += "access_key_id = egi\nsecret_access_key = x\n"
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield server
        server.shutdown()


class Host:
    """A host with two verified backups."""

    def __init__(self, home):
        self.home, self.config = home, home / "rclone.conf"
        numbers = dict.fromkeys(("interval", "limit", "hourly", "daily", "monthly"), 1)
        places = dict.fromkeys(("directory", "binary", "bundles", "storage"), home)
        self.settings = Settings(host="a", copy_to="remote:backups", **places, **numbers)
        for received in (1000, 2000):
            backup = storage.Stored(storage.name_of("b", received), "b", received, 0, verified=True)
            (home / backup.name).write_text(token_urlsafe(1000))
            storage.record(home, backup)

    def run(self):
        return copies.run(self.settings, self.home, storage.stored(self.home))

    def test(self):
        return copies.test(self.settings, self.home)

    def copied(self):
        return [backup.copied_to == self.settings.copy_to for backup in storage.stored(self.home)]


@pytest.fixture
def host(request, tmp_path, monkeypatch, s3):
    monkeypatch.setenv("PATH", str(need(getattr(request, "param", "rclone")).parent), prepend=os.pathsep)
    monkeypatch.delenv("AWS_CA_BUNDLE", raising=False)  # Debian's rclone does not support it
    host = Host(tmp_path)
    host.config.write_text(s3.config)
    return host


@each_rclone
@pytest.mark.parametrize(
    "answers",
    [
        {"PUT": (302, b""), "GET": (302, b"")},
        {"PUT": (200, PAGE), "GET": (200, PAGE)},
        {"PUT": (200, PAGE), "GET": (403, PAGE)},
        {"PUT": (200, PAGE), "GET": (403, b"")},
        {"PUT": (200, b"")},
    ],
    ids=["redirect", "page", "refusal of a proxy", "empty refusal", "lost"],
)
def test_an_upload_that_has_not_arrived_does_not_count(host, s3, answers):
    assert host.test()
    s3.answers = answers

    (tried,) = host.run()

    assert (host.copied(), "cannot be read back" in tried.problem) == ([False, False], True), tried.problem
    host.settings = replace(host.settings, copy_to="remote:other")
    with pytest.raises(BackupError, match="cannot be read back"):
        host.test()


@each_rclone
@pytest.mark.parametrize("refusal", [None, b"AccessDenied", b"InvalidObjectState"])
def test_a_storage_may_refuse_to_read_and_the_test_says_so(host, s3, refusal):
    s3.answers = {"GET": (403, ERROR % refusal)} if refusal else {}

    assert ("write-only" in host.test()) == bool(refusal)
    host.run()
    assert (host.copied(), len(s3.objects), host.test()) == ([True, True], 3, "")


def test_what_release_2_1_has_copied_stays_copied_but_its_test_is_repeated_once(host, s3):
    (host.home / "upload-worked").write_text(hashlib.sha256(f"remote:backups\n{s3.config}".encode()).hexdigest())
    for backup in storage.stored(host.home):
        storage.record(host.home, replace(backup, copied_to="remote:backups"))

    assert (host.run(), bool(host.test()), host.test()) == ([], True, "")


@pytest.mark.parametrize("option", ["type", "endpoint", "url", "host", "port"])
@pytest.mark.parametrize("alias", ["", "[remote]\ntype = alias\nremote = real:\n"])
def test_no_backup_counts_as_copied_to_another_server(host, s3, monkeypatch, option, alias):
    config = alias + s3.config.replace("[remote]", "[real]") if alias else s3.config
    monkeypatch.setattr(copies.Remote, "upload", lambda *_: None)
    host.config.write_text(config)
    host.run()

    host.config.write_text(f"{config}{option} = other\n")

    assert (len(host.run()), host.run()) == (2, [])


def test_the_stored_record_of_the_server_is_recognised(host):
    host.run()
    shutil.copytree(ROOT / "tests/samples/copy-server", host.home, dirs_exist_ok=True)

    assert host.run() == []


def test_older_backups_wait_for_a_new_server_that_is_down(host, s3):
    host.run()
    host.config.write_text(s3.config.replace(str(s3.server_port), str(*free_ports(1))))

    host.run()

    assert host.copied() == [False, False]


def test_new_credentials_or_a_broken_configuration_copy_nothing_again(host, s3):
    host.run()
    for config in ("", s3.config.replace("= x", "= y") + "[unused]\ntype = sftp\nhost = other\n"):
        host.config.write_text(config)
        assert (host.run(), host.copied()) == ([], [True, True])


@each_rclone
@pytest.mark.parametrize(
    "options",
    [
        r"type = sftp|host = {host}|port = {port}|key_file = -----BEGIN KEY-----\n{secret}\n-----END KEY-----",
        "type = sftp|host = {host}|port = {port}|known_hosts_file = -----BEGIN KEY----- {secret} -----END KEY-----",
        "type = webdav|url = http://{secret}@{host}:{port}/",
        "type = webdav|url = http://{secret}:x@{host}:{port}/",
        "type = webdav|url = http://a.{secret}.b:x@{host}:{port}/",
        "type = s3|access_key_id = a|secret_access_key = x|endpoint = http://{secret}@{host}:{port}",
        "type = s3|access_key_id = a|secret_access_key = x|endpoint = http://{host}:{port}/?token={secret}",
    ],
)
@pytest.mark.parametrize("secret", ["hunter2", "hunter2" * 6])
def test_an_error_shows_no_secret_in_a_path_or_an_address(host, options, secret):
    options = options.format(host=LOOPBACK, port=free_ports(1)[0], secret=secret)
    host.config.write_text("\n".join(["[remote]", *options.split("|")]))

    with pytest.raises(BackupError, match=r"\*\*\*") as error:
        host.test()

    assert "hunter2" not in str(error.value)
