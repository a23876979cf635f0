"""The file of --env-file reaches a job through a locker, and a VM through user data. The scenario `delivery` has systemd."""

import json
import os
import subprocess
from pathlib import Path

import pytest

from testkit.local.delivery import Vm, written_files
from testkit.local.personas import MEMBER, VO
from testkit.paths import ROOT

FILE = f"""PW=secret://${{STAGE}}/db:password
URL=pg://u:${{PW}}@${{HOST:-localhost}}/shop
KEY=secret://dev/db:key
API=vo://{VO}/env/api:number
MODE=literal
"""
LINES = 'a "b" \\\n\tit\'s č\n'
EXPECTED = {"PW": "horse", "URL": "pg://u:horse@db/shop", "KEY": LINES, "API": "7", "MODE": "literal"}
RUN = ("run", "--env-file", "app.env", "--", "true")
FOR_VM, FOR_JOB = ("secrets-for-vm", "--env-file", "app.env"), ("locker", "create", "--env-file", "app.env")


@pytest.fixture
def user(quick_user, monkeypatch):
    quick_user.store("dev/db", {"password": "horse", "key": LINES, "unnamed": "staple"})
    quick_user.store_in_vo("env/api", {"number": 7, "LD_PRELOAD": "theirs"})
    quick_user.caches_login(VO, [MEMBER])
    quick_user.variables |= {"STAGE": "dev", "HOST": "db"}
    Path("app.env").write_text(FILE)
    monkeypatch.setenv("SSL_CERT_FILE", quick_user.variables["SSL_CERT_FILE"])  # for the VM
    return quick_user


def variables_of(vm):
    """A shell reads these values as systemd does."""
    output = subprocess.check_output(["/bin/sh", "-ac", '. "$0"; exec env -0', vm.root / "etc/egi-secrets/.env/variables"])
    found = dict(line.split("=", 1) for line in output.decode().split("\0")[:-1])
    return {name: value for name, value in found.items() if name in EXPECTED}


def test_a_laptop_a_job_and_a_vm_get_the_same_variables(user, started):
    user.runs(*RUN)
    locker = user.locker(*FOR_JOB[2:])
    user.runs(*RUN, **locker)
    result = user.tries(*FOR_VM, "--service", "app")
    vm = Vm(user.home, result.out.decode())

    assert vm.start()[0] == 0
    assert [*started, variables_of(vm)] == [EXPECTED] * 3
    assert "from your shell: HOST, STAGE\n" in result.stderr
    assert [text for text in ("horse", "literal", "pg://") if text in f"{result}"] == []
    assert {path.stat().st_mode & 0o077 for path in (user.home / "etc/egi-secrets").rglob("*")} == {0}
    assert "no uses left" in user.tries(*RUN, **locker).stderr


def test_a_locker_has_only_the_named_keys_in_the_format_of_the_sample(user, started):
    Path("app.env").write_text(f"{FILE}COMMIT=${{ONLY_IN_THE_JOB:?}}\n")
    locker, sample = user.locker(*FOR_JOB[2:], "--num-uses", "5"), ROOT / "tests/samples/env-locker/1.json"

    assert user.values("env-file", **locker) == json.loads(sample.read_text())
    user.runs(*RUN, **locker, ONLY_IN_THE_JOB="1", HOST="of-the-job")
    assert started == [EXPECTED | {"COMMIT": "1", "URL": "pg://u:horse@of-the-job/shop"}]
    assert "ONLY_IN_THE_JOB is empty" in user.tries(*RUN, **locker).stderr
    assert "no value for 'PW'" in user.tries(*RUN, **locker, ONLY_IN_THE_JOB="1", STAGE="prod").stderr
    assert user.look_up(*locker.values())["num_uses"] == 1, "a mistake in the file costs no use"
    assert "no values for --env-file" in user.tries(*RUN, **user.locker(), ONLY_IN_THE_JOB="1").stderr


def test_both_forms_outlast_a_command_that_has_logged_in(quick_user, started):
    quick_user.store("x", {"k": "v"})
    Path("app.env").write_text("PW=secret://x:k")

    quick_user.runs(*RUN, **quick_user.locker(*FOR_JOB[2:]))
    with quick_user.audited() as requests:
        token = json.loads(quick_user.runs(*FOR_VM, "--tokens"))[".env"]["token"]

    assert requests[-1] == ("update", "auth/token/revoke-self")
    opened = quick_user.service.server.client(token).write("sys/wrapping/unwrap", {})["data"]
    assert (started, opened) == ([{"PW": "v"}], {"variables": 'PW="v"\n'})


def test_a_vm_reports_a_theft_and_gets_new_variables(user):
    data = user.runs(*FOR_VM, "dev/db")
    (tokens,) = (json.loads(content) for _, path, content in written_files(data) if path.endswith(".tokens"))
    user.service.server.client(tokens[".env"]["token"]).write("sys/wrapping/unwrap", {})
    vm = Vm(user.home, data)

    code, journal = vm.start()
    assert (code, "SOMEBODY ELSE HAS OPENED" in journal, "--tokens --env-file app.env |" in journal) == (1, True, True)

    Path("app.env").write_text("PW=new")
    renewed, other = (json.loads(user.runs(*FOR_VM, "--tokens")) for _ in range(2))
    other[".env"]["path"] = renewed[".env"]["path"]
    assert "another secret" in vm.start("-", tokens=json.dumps(other))[1]
    assert vm.start("-", tokens=json.dumps(renewed))[0] == 0
    assert (variables_of(vm), vm.secrets["db/password"]) == ({"PW": "new"}, "horse")


@pytest.mark.parametrize(
    ("command", "line", "advice"),
    [
        *((FOR_VM, f"{name}=horse", f"{name} must have only") for name in ("my-key", "a.b", "1st", "heslo_č")),
        *((FOR_VM, f'A="horse{text}"', "A has a carriage") for text in ("\\r", "\x1b", "\x7f", "\ufdd0", "\U0010ffff")),
        (FOR_VM, "A=${BYTES}", "A has a carriage"),
        (FOR_VM, f"A={'horse' * 30_000}", "larger than 128 KiB"),
        ((*FOR_VM, "missing"), "A=horse", "no such secret"),
        ((*FOR_VM, "--vo", VO, "--role", "gitlab/one"), "A=horse", "login of a person"),
        ((*FOR_VM, "--allow-encrypted"), "A=secret://encrypted:k", "is encrypted"),
        (FOR_JOB, "A=secret://encrypted:k", "is encrypted"),
        *((each, "A=secret://a:k\nB=secret://dev/db:b", "no such secret. b not found") for each in (FOR_VM, FOR_JOB)),
        (FOR_JOB, "A=secret://${UNSET}/db:k", "UNSET is not set"),
        (FOR_JOB, "A=horse", "has no reference"),
    ],
    ids=lambda each: ascii(each)[:30],
)
def test_a_mistake_is_found_before_a_token_exists(user, command, line, advice):
    user.store("encrypted", {"k": "gAAAA", "fedcloud_salt": "salt"})
    Path("app.env").write_text(line)

    with user.audited() as requests:
        result = user.tries(*command, BYTES=os.fsdecode(b"horse\xff"))

    assert (result.code > 0, advice in result.stderr, "horse" in result.stderr) == (True, True, False), result.stderr
    assert ("update", "auth/token/create") not in requests


def test_a_locker_is_refused_for_a_vm_and_ignored_for_a_new_locker(user, started):
    locker = user.locker()
    assert "login of a person" in user.tries(*FOR_VM, **locker).stderr
    user.runs(*RUN, FEDCLOUD_LOCKER_TOKEN=user.runs(*FOR_JOB, **locker).strip())
    assert started == [EXPECTED]
    assert user.look_up(*locker.values())["num_uses"] == 10


@pytest.mark.parametrize("command", [FOR_VM, FOR_JOB])
def test_the_references_of_one_file_do_not_mix_two_users(user, command):
    user.service.server.client().write("secrets/users/other@egi.eu/dev/db", {"password": "a", "key": "b"})
    result = user.tries(*command, OIDC_ACCESS_TOKEN=user.service.checkin.token("other@egi.eu"))
    assert (result.code, "two users" in result.stderr) == (1, True), result.stderr
