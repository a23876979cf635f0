"""Unusual keys, values, files and variables for a VM: each is delivered intact, or causes a clear error."""

import base64
import email
import gzip
import json
import os
import shlex
import socket
import ssl
import subprocess
import sys
from pathlib import Path

import certifi
import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.api import accessors
from testkit.local import unusual_secrets
from testkit.local.configured import Configured
from testkit.local.delivery import ADA, PASSWORD, Vm, orchestrator, secrets_for_vm, service, start_program, user_data
from testkit.paths import ROOT

__all__ = ["orchestrator", "service"]  # fixtures
SHARED = "secrets/vos/vo.one/im"  # both ada and the orchestrator can pass it on


def store(service: Configured, **values: dict) -> list[str]:
    for name, content in values.items():
        service.client().write(f"{SHARED}/{name}", content)
    return [f"{SHARED}/{name}" for name in values]


def wrapping_tokens(service: Configured) -> int:
    """Count the unused wrapping tokens. The server removes a used one only a moment later."""
    tokens = accessors.look_up_all(service.client()).tokens
    return sum((each["policies"], each["num_uses"]) == (["response-wrapping"], 1) for each in tokens)


REFUSED = [
    ({"one": {"tls/key": "first", "tls_key": "second"}}, [], "tls_key"),
    ({"one": {"..": "x"}}, [], "'..'"),
    ({"one": {"": "x"}}, [], "''"),
    ({"one": {"Db:Password": "x"}}, ["--service", "app"], "Db:Password"),
    ({"one": {"heslo_č": "x"}}, ["--service", "app"], "heslo_"),
    ({"db": {"admin_password": "x"}, "db_admin": {"password": "y"}}, ["--service", "app"], "'password'"),
    ({"one": {"a": "x" * 600_000}, "two": {"big": "x" * 600_000}}, ["--service", "app"], "'big'"),
]


@pytest.mark.parametrize("case", REFUSED, ids=[each[2] for each in REFUSED])
def test_an_unusable_key_is_reported_before_wrapping_or_else_on_the_vm(service, orchestrator, tmp_path, case):
    values, options, key = case
    paths, before = store(service, **values), wrapping_tokens(service)

    result = secrets_for_vm(service, *paths, *options)
    assert (result.returncode, key in result.stderr, wrapping_tokens(service)) == (1, True, before), result.stderr

    vm = Vm(tmp_path, user_data(service, *paths, *options, **orchestrator))  # the orchestrator cannot read the keys
    (code, first), (_, second) = vm.start(), vm.start()
    assert (code, key in first) == (1, True), first
    assert "there is no token for it" in second, "not a theft"


def test_any_secret_arrives_unchanged_or_its_unusable_key_is_reported(service, orchestrator, tmp_path):
    examples = unusual_secrets.examples(14)
    paths = store(service, **{f"s{number}": each for number, each in enumerate(examples)})
    vm, refused = Vm(tmp_path, user_data(service, *paths, **orchestrator)), ""
    for _ in examples:  # retry, because each run stops at the first secret that it refuses
        code, journal = vm.start()
        refused += journal
        if code == 0 or "no token for it" in journal:
            break
    on_users_machine = secrets_for_vm(service, *paths).stderr

    outcomes = set()
    for number, secret in enumerate(examples):
        folder = tmp_path / f"etc/egi-secrets/s{number}"
        outcomes.add(folder.exists())
        named = [key for key in secret if f"Error: the key {key!r} of s{number} " in on_users_machine]
        assert folder.exists() != bool(named)
        if named:
            assert any(f"/s{number}: the key {key!a}" in refused for key in named)
            continue
        assert len(list(folder.iterdir())) == len(secret)
        for key, value in secret.items():
            arrived = (folder / key.replace("/", "_")).read_bytes()
            assert arrived == value.encode() if isinstance(value, str) else json.loads(arrived) == value
    assert outcomes == {True, False}


def test_numbers_and_line_ends_stay_as_they_are(service, tmp_path):
    unusual_secrets.write(
        service, f"{SHARED}/raw", rb'{"v": 1.10, "list": [1.10, {"a": "b"}], "tls/key": "a\r\nb", "a:b": ""}'
    )
    expected = {"v": b"1.10", "list": b'[1.10, {"a": "b"}]', "tls_key": b"a\r\nb", "a:b": b""}

    assert Vm(tmp_path, user_data(service, f"{SHARED}/raw")).start()[0] == 0
    assert start_program(service, tmp_path / "run", user_data(service, "--tokens", f"{SHARED}/raw"), "true").returncode == 0

    assert {file.name: file.read_bytes() for file in (tmp_path / "etc/egi-secrets/raw").iterdir()} == expected
    assert {file.name.removeprefix("raw_"): file.read_bytes() for file in (tmp_path / "run").glob("[!.]*")} == expected


def test_a_program_gets_keys_that_are_not_valid_file_names(service, tmp_path):
    result = secrets_for_vm(service, "--tokens", *store(service, dots={".": "one", "..": "two", "": "none"}))

    assert "open-secrets cannot write the key '..' of dots" in result.stderr
    assert start_program(service, tmp_path / "run", result.stdout, "true").returncode == 0
    found = {file.name: file.read_text() for file in (tmp_path / "run").glob("[!.]*")}
    assert found == {"dots_.": "one", "dots_..": "two", "dots_": "none"}


def test_program_is_not_started_if_two_keys_map_to_the_same_file_name(service, tmp_path):
    result = secrets_for_vm(service, "--tokens", *store(service, db={"admin_password": "x"}, db_admin={"password": "y"}))
    completed = start_program(service, tmp_path, result.stdout, "echo", "started")

    assert "would both be called db_admin_password" in result.stderr
    assert (completed.stdout, "'admin_password' of db" in completed.stderr) == ("", True), completed.stderr


def test_a_wrong_folder_or_command_spends_no_token(service, tmp_path):
    data = user_data(service, "--tokens", "app/db")
    (tmp_path / "file").touch()

    failed = [start_program(service, tmp_path / name, data, command) for name, command in (("file", "true"), ("a", "tru"))]

    assert [(result.returncode, result.stderr.count("\n")) for result in failed] == [(1, 1), (1, 1)]
    assert start_program(service, tmp_path / "a", data, "true").returncode == 0


@pytest.mark.skipif(os.geteuid() != 0, reason="needs another user")
def test_the_user_of_a_container_can_read_its_secrets(service, tmp_path):
    as_999 = f"cd {tmp_path}/db && exec setpriv --reuid 999 --regid 999 --clear-groups cat db_password"
    data = user_data(service, "--tokens", "app/db")

    result = start_program(service, tmp_path / "db", data, "sh", "-c", as_999, options=("--owner", "999"))

    assert result.stdout == PASSWORD, result.stderr
    assert {path.stat().st_mode & 0o077 for path in (tmp_path / "db", tmp_path / "db/db_password")} == {0}


@pytest.fixture(scope="module")
def token(service):
    return service.log_in("personal", ADA)._token.reveal()


def test_a_pasted_token_and_url_are_normalised(service, token):
    host = f"localhost:{service.cluster.servers[0].port}"
    for end, address in (("\r", host), ("\n", f"https://{host}/ui/vault/secrets"), (" ", f" https://{host}/v1/")):
        assert f'"service": "https://{host}"' in user_data(service, "app/db", VAULT_TOKEN=token + end, VAULT_ADDR=address)


@pytest.mark.parametrize(
    ("options", "environment", "expected"),
    [
        (["--within", "0"], {}, "not a duration"),
        (["--within", "1.5"], {}, "not a duration"),
        (["app/../x"], {}, "Write it as app/db"),
        (["--ca-file", __file__], {}, "has no certificate"),
        (["--ca-file", certifi.where()], {}, "only the CA of the service"),
        ([], {"VAULT_ADDR": "https://localhost:port"}, "VAULT_ADDR is not a valid URL"),
        ([], {"VAULT_TOKEN": "s.first\nhalf"}, "The token is not valid"),
        (["--cloud-config", os.devnull], {}, "is empty"),
    ],
)
def test_bad_input_gets_a_one_line_error(service, options, environment, expected):
    result = secrets_for_vm(service, "app/db", *options, **environment)
    assert (result.returncode != 0, result.stdout, expected in result.stderr.splitlines()[-1]) == (True, "", True), (
        result.stderr
    )
    assert "s.first" not in result.stderr


def test_ca_files_and_user_data_are_accepted_in_common_encodings(service, tmp_path):
    pem = service.cluster.servers[0].ca_file.read_text()
    own = "#cloud-config\nruncmd: [echo č]\n"
    forms = [
        (f"# Certifikačná autorita\n{pem}".encode(), own.encode("utf-8-sig")),
        (pem.replace("\n", "\r\n").encode("utf-16"), own.replace("\n", "\r\n").encode("utf-16")),
        (ssl.PEM_cert_to_DER_cert(pem), own.encode()),
    ]
    for ca, config in forms:
        (tmp_path / "ca").write_bytes(ca)
        (tmp_path / "own").write_bytes(config)
        result = secrets_for_vm(
            service, "app/db", "--ca-file", str(tmp_path / "ca"), "--cloud-config", str(tmp_path / "own")
        )
        assert json.dumps(pem) in result.stdout, result.stderr
        assert "I2Nsb3VkLWNvbmZpZwpydW5jbWQ6IFtlY2hvIMSNXQo=" in result.stdout  # `own` in base64


@pytest.mark.parametrize(("comment", "size"), [("", 47000), ("  # für uns", 29000)])
def test_large_user_data_is_compressed_to_fit_into_openstack(service, tmp_path, comment, size):
    own = f"#cloud-config\nruncmd:{comment}\n" + "".join(f"  - touch /run/{number:05}\n" for number in range(size // 21))
    (tmp_path / "own").write_text(own)

    given = user_data(service, "app/db", "--cloud-config", str(tmp_path / "own"))

    assert len(base64.b64encode(given.encode())) <= 65535
    part = email.message_from_string(given).get_payload(0)
    assert (bytes if comment else gzip.decompress)(part.get_payload(decode=True)).decode() == own
    assert '"token": "' in given, "for --wait"


@pytest.mark.parametrize("options", [[], ["--service", "app"]])
def test_own_user_data_of_the_documented_size_fits(service, tmp_path, options):
    size = 43_300  # the manual says 43 kB, which leaves room for EGI's nodes
    own = f"#!/bin/sh\n# {base64.b64encode(os.urandom(size)).decode()}"[:size]
    (tmp_path / "own").write_text(own)

    result = secrets_for_vm(service, "app/db", "--cloud-config", str(tmp_path / "own"), *options)

    assert result.returncode == 0 and len(base64.b64encode(result.stdout.encode())) <= 65535, result.stderr
    included, boothook, *_ = (part.get_payload() for part in email.message_from_string(result.stdout).get_payload())
    in_this_folder = """systemctl() { :; }; install() { sed "s|/etc/egi-|$PWD/egi-|" > "${5##*/}"; }\n"""
    boothook = boothook.replace("| /usr/bin/python3 ", f"| {shlex.quote(sys.executable)} ")  # only a VM must have that path
    subprocess.run(["sh", "-c", in_this_folder + boothook, "boothook"], cwd=tmp_path, check=True)
    trust = {"SSL_CERT_FILE": str(service.cluster.servers[0].ca_file)}
    subprocess.run([sys.executable, tmp_path / "open-secrets"], env=trust, check=True, timeout=120)
    assert (included, (tmp_path / "egi-secrets/db/password").read_text()) == (own, PASSWORD)
    assert (tmp_path / "boothook.done").exists()


def test_oversized_user_data_is_refused_before_a_token_is_created(service, tmp_path):
    (tmp_path / "own").write_text(f"#!/bin/sh\n# {base64.b64encode(os.urandom(36000)).decode()}\n")
    options, before = ("app/db", "--cloud-config", str(tmp_path / "own")), wrapping_tokens(service)

    result = secrets_for_vm(service, *options)

    assert (result.returncode, result.stdout) == (1, "") and "the limit is 49149" in result.stderr
    assert wrapping_tokens(service) == before
    assert secrets_for_vm(service, *options, "--max-size", "65536").returncode == 0


def test_own_user_data_that_cloud_init_would_drop_is_refused(service, tmp_path):
    (tmp_path / "own").write_text("# my VM\n#cloud-config\nruncmd: [date]\n")
    assert "the first line" in secrets_for_vm(service, "app/db", "--cloud-config", str(tmp_path / "own")).stderr


@pytest.mark.parametrize("pack", [bytes, gzip.compress])
def test_multipart_or_compressed_user_data_is_refused_with_what_to_do(service, tmp_path, pack):
    (tmp_path / "own").write_bytes(pack(b'Content-Type: multipart/mixed; boundary="b"\nMIME-Version: 1.0\n\n--b\n\xe4'))
    result = secrets_for_vm(service, "app/db", "--cloud-config", str(tmp_path / "own"))
    assert (result.returncode, "Give one uncompressed part" in result.stderr) == (2, True), result.stderr


@pytest.mark.parametrize("tokens", ["s.token", "[]", '{"db": "s.token"}', '{"db": {"token": "s.token\\n", "until": "x"}}'])
def test_invalid_tokens_get_a_one_line_error(service, tmp_path: Path, tokens):
    command = [sys.executable, ROOT / "files/delivery/run-with-secrets", tmp_path, "true"]
    nowhere = {"VAULT_ADDR": "https://127.0.0.1:9"}
    result = subprocess.run(command, input=tokens, env=nowhere, capture_output=True, text=True, check=False, timeout=120)
    on_vm = Vm(tmp_path, user_data(service, "app/db")).start("-", tokens=tokens)

    assert (
        (result.returncode, result.stderr) == on_vm == (1, "Standard input is not the output of `secrets-for-vm --tokens`\n")
    )


# Runs a program without its pauses, and prints the first 30.
PRINT_PAUSES = """
import runpy, sys, time
pauses = []
def sleep(seconds):
    pauses.append(seconds)
    if len(pauses) == 30:
        print(pauses)
        sys.exit()
time.sleep = sleep
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
"""


@pytest.mark.parametrize(("on_vm", "shortest", "longest"), [(True, 0.5, 60), (False, 2.5, 7.5)])
def test_the_pauses_between_attempts_are_random(service, tmp_path: Path, on_vm, shortest, longest):
    vm, settings = Vm(tmp_path, user_data(service, "app/db")), tmp_path / "etc/egi-secrets.json"
    tokens = json.loads((tmp_path / "etc/egi-secrets.tokens").read_text())["db"]
    program = vm.command[1:] if on_vm else [ROOT / "files/delivery/run-with-secrets", tmp_path / "run", "true"]
    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        url = f"https://127.0.0.1:{refusing.getsockname()[1]}"
        settings.write_text(json.dumps(json.loads(settings.read_text()) | {"service": url, "nodes": []}))
        command = [sys.executable, "-c", PRINT_PAUSES, *program]
        given = json.dumps({"db": tokens | {"service": url}})
        output = subprocess.check_output(command, input=given, env={"VAULT_ADDR": url}, text=True, timeout=120)

    pauses = json.loads(output.splitlines()[-1])
    assert len(set(pauses)) == 30
    assert shortest <= min(pauses) < max(pauses) <= longest


def test_user_data_with_an_empty_script_has_no_cloud_config_that_could_replace_the_images(service, tmp_path):
    (tmp_path / "empty-script").write_text("#!/bin/sh\n")
    archive = email.message_from_string(
        secrets_for_vm(service, "app/db", "--cloud-config", str(tmp_path / "empty-script")).stdout
    )
    assert {part.get_payload(decode=True).split()[0] for part in archive.get_payload()} == {b"#!/bin/sh", b"#cloud-boothook"}


def test_a_huge_file_is_refused_with_its_limit(service, tmp_path):
    with (tmp_path / "own").open("wb") as file:
        file.truncate(1 << 30)
    result = secrets_for_vm(service, "app/db", "--cloud-config", str(tmp_path / "own"))
    assert (result.returncode, "larger than 16 MiB" in result.stderr) == (2, True)


def test_an_encrypted_secret_is_delivered_only_on_request(service, tmp_path):
    paths, before = (
        store(service, plain={"k": "v"}, sealed={"k": "gAAAAA", "fedcloud_salt": "c2FsdA=="}),
        wrapping_tokens(service),
    )

    result = secrets_for_vm(service, *paths)
    assert (result.returncode, "--allow-encrypted" in result.stderr, wrapping_tokens(service)) == (1, True, before)

    vm = Vm(tmp_path, user_data(service, *paths, "--allow-encrypted"))
    assert (vm.start()[0], vm.secrets["sealed/k"]) == (0, "gAAAAA")


def test_an_orchestrator_cannot_deliver_an_env_file(service, orchestrator, tmp_path):
    (tmp_path / "app.env").write_text("A=vo://vo.one/im/app:key")
    result = secrets_for_vm(service, "--env-file", str(tmp_path / "app.env"), **orchestrator)
    assert (result.returncode, "needs the login of a person" in result.stderr) == (2, True), result.stderr


@pytest.mark.parametrize(("arguments", "code"), [(["--help"], 0), (["-h"], 0), ([], 1)])
def test_run_with_secrets_prints_its_usage_and_succeeds_only_if_asked_for_it(arguments, code):
    command = [sys.executable, ROOT / "files/delivery/run-with-secrets", *arguments]
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", check=False)
    assert (result.returncode, "Usage: " in (result.stderr if code else result.stdout)) == (code, True)
