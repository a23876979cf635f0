"""A version is enough to install OpenBao's release, and a mirror cannot change what is installed."""

import http.server
import shutil
from pathlib import Path

import pytest

from testkit.authority import Authority
from testkit.local.plugins import run_plugin
from testkit.stand_ins import mirror
from testkit.system_programs import need
from testkit.tls_services import context_of, serving


@pytest.fixture
def obtain(tmp_path):
    need("gpg")
    (tmp_path / "bao").write_text("the server")
    (tmp_path / "bao").chmod(0o755)
    url, key_url, fingerprint = mirror.publish(tmp_path / "mirror", "2.7.2", tmp_path / "bao").values()
    options = {"product": "openbao", "version": "2.7.2", "binary": "bao", "source": "upstream", "checksum": ""}
    options |= {"location": url, "key_url": key_url, "fingerprint": fingerprint, "cache_dir": str(tmp_path / "cache")}
    return lambda **changes: run_plugin("release", **options | changes)


def test_a_release_is_downloaded_by_version_and_then_served_from_the_cache(obtain, tmp_path):
    assert Path(obtain().succeeded()["path"]).read_text() == "the server"
    assert "not signed by the key" in obtain(fingerprint="A" * 40).refused()
    shutil.rmtree(tmp_path / "mirror")
    assert not obtain().succeeded()["fetched"]
    assert "vault_server_checksum is not" in obtain(checksum="1" * 64).refused()


@pytest.mark.parametrize(("tag", "warns"), [("v2.7.3", True), ("v2.7.2", False), ("v2.6.6", False)])
def test_a_newer_release_causes_a_warning_with_the_setting_to_change(obtain, tmp_path, tag, warns):
    (tmp_path / "latest").write_text(f'{{"tag_name": "{tag}"}}')
    warnings = obtain(newest_url=(tmp_path / "latest").as_uri()).succeeded()["warnings"]
    assert ["`vault_version: 2.7.3`" in each for each in warnings] == [True] * warns


def test_a_signature_by_another_key_is_refused_even_if_the_key_file_has_both_keys(obtain, tmp_path):
    url, key_url, _ = mirror.publish(tmp_path / "other", "2.7.2", tmp_path / "bao").values()
    with (tmp_path / "other/key.asc").open("a") as keys:
        keys.write((tmp_path / "mirror/key.asc").read_text())
    assert "not signed by the key" in obtain(location=url, key_url=key_url).refused()


@pytest.mark.parametrize(("file", "message"), [("*.txt", "signature is not valid"), ("*.gz", "wrong checksum")])
def test_a_changed_file_is_refused(obtain, tmp_path, file, message):
    with next(tmp_path.glob(f"mirror/v2.7.2/{file}")).open("ab") as changed:
        changed.write(b"more")
    assert message in obtain().refused()
    assert list(tmp_path.glob("cache/**/bao")) == []


def test_an_older_release_is_not_mistaken_for_a_newer_one(obtain, tmp_path):
    (tmp_path / "mirror/v2.7.2").rename(tmp_path / "mirror/v2.7.3")
    assert "does not list openbao_2.7.3_linux_amd64.tar.gz" in obtain(version="2.7.3").refused()


def test_a_key_url_that_returns_a_web_page_is_named(obtain, tmp_path):
    (tmp_path / "mirror/key.asc").write_text("<html>Moved</html>")
    assert "mirror/key.asc contains no OpenPGP public key" in obtain().refused()


@pytest.mark.parametrize("rest", [b"Content-Length: 100\r\n\r\nhalf", b"Transfer-Encoding: chunked\r\n\r\n64\r\nhalf"])
def test_a_download_that_ends_early_is_reported_as_interrupted(obtain, tmp_path, monkeypatch, rest):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.wfile.write(b"HTTP/1.1 200 OK\r\n" + rest)

    authority, server = Authority(tmp_path), http.server.HTTPServer(("127.0.0.1", 0), Handler)
    server.socket = context_of(authority, "localhost").wrap_socket(server.socket, server_side=True)
    monkeypatch.setenv("SSL_CERT_FILE", str(authority.ca_file))
    monkeypatch.setattr("urllib.request._opener", None)  # it keeps the CAs of the process's first request
    with serving(server):
        url = f"https://localhost:{server.server_port}/bao.tar.gz"
        message = obtain(source="archive", location=url, checksum="1" * 64).refused()

    assert "was interrupted. Run the playbook again" in message
    assert list(tmp_path.glob("cache/**/bao*")) == []
