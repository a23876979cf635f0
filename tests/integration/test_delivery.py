"""From a user's secret to files on a VM: files/delivery/secrets-for-vm, and the program in the user data that it makes."""

import email
import json
import os
import subprocess
import time
from collections.abc import Mapping
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
import yaml

from testkit.authority import Authority
from testkit.local.configured import Configured, declared
from testkit.local.delivery import (
    ADA,
    ORCHESTRATORS,
    PASSWORD,
    Vm,
    command_arguments,
    orchestrator,
    orchestrator_login,
    secrets_for_vm,
    service,
    start_program,
    user_data,
    written_files,
)
from testkit.stand_ins import broken_network as network
from testkit.waiting import wait_for

__all__ = ["orchestrator", "service"]  # fixtures


def tokens(data: str) -> dict[str, Any]:
    """Return the tokens in user data, which a thief on the VM can read too."""
    files = {path: content for _, path, content in written_files(data)}
    found: dict[str, Any] = json.loads(files["/etc/egi-secrets.tokens"])
    return found


def steal(service: Configured, token: Mapping[str, str]) -> None:
    assert service.client(token["token"]).write("sys/wrapping/unwrap", {})["data"]


def test_a_vm_gets_its_secrets_once_and_keeps_them(service: Configured, tmp_path: Path) -> None:
    vm = Vm(tmp_path, user_data(service, "app/db", "vo=secrets/vos/vo.one/shared"))

    first, after_reboot = vm.start(), vm.start()

    assert (first[0], after_reboot[0]) == (0, 0), first + after_reboot
    assert vm.secrets == {"db/password": PASSWORD, "db/port": "5432", "vo/key": PASSWORD}
    assert {path.stat().st_mode & 0o077 for path in (tmp_path / "etc/egi-secrets").rglob("*")} == {0}
    assert not (tmp_path / "etc/egi-secrets.tokens").exists()


def test_a_vm_reports_a_stolen_token(service: Configured, tmp_path: Path) -> None:
    data = user_data(service, "app/db", "app/web")
    steal(service, tokens(data)["web"])
    vm = Vm(tmp_path, data)

    code, journal = vm.start()

    assert (code, vm.secrets) == (1, {})
    assert "SOMEBODY ELSE HAS OPENED THIS SECRET" in journal
    assert f"secrets/users/{ADA}/app/web" in journal


def test_a_vm_reports_an_expired_token(service: Configured, tmp_path: Path) -> None:
    vm = Vm(tmp_path, user_data(service, "--within", "1s", "app/db"))
    time.sleep(2.1)  # the service gives the time in whole seconds

    code, journal = vm.start()

    assert (code, "not used in time" in journal) == (1, True), journal


def test_the_user_learns_whether_the_secrets_were_opened(service: Configured, tmp_path: Path) -> None:
    data, late = user_data(service, "app/db", "app/web"), user_data(service, "--within", "1s", "app/db")
    (tmp_path / "data").write_text(data)
    (tmp_path / "late").write_text(late)
    for token in tokens(data).values():
        steal(service, token)

    opened, unused = (secrets_for_vm(service, "--wait", str(tmp_path / name)) for name in ("data", "late"))

    assert (opened.returncode, opened.stdout) == (0, "db: opened\nweb: opened\n"), opened.stderr
    assert (unused.returncode, "Check whether the VM has its secrets" in unused.stdout) == (1, True), unused


def test_the_user_learns_that_a_token_has_expired_while_they_waited(service: Configured, tmp_path: Path) -> None:
    """The user data has an expiry time in the past, and the test revokes the token.

    So the test does not depend on timing.
    """
    data = user_data(service, "app/db")
    token = tokens(data)["db"]
    (tmp_path / "data").write_text(data.replace(token["until"], "2020-01-01T00:00:00Z"))
    waiting = subprocess.Popen(
        **command_arguments(service, "--wait", str(tmp_path / "data")), stdout=subprocess.PIPE, text=True
    )
    try:
        assert waiting.stdout
        assert "db: not opened yet" in waiting.stdout.readline()

        service.client().write("auth/token/revoke", {"token": token["token"]})

        output, _ = waiting.communicate(timeout=120)
    finally:
        waiting.kill()
    assert (waiting.returncode, "db: NOT OPENED in time" in output) == (1, True), output


def test_a_vm_retries_until_the_service_is_reachable(service: Configured, tmp_path: Path) -> None:
    vm = Vm(tmp_path, user_data(service, "app/db"))
    server = service.cluster.servers[0]
    server.kill()
    journal = tmp_path / "journal"
    with journal.open("w") as output:
        program = subprocess.Popen(vm.command, stdout=output, stderr=output)
    try:
        wait_for(lambda: "Next attempt" in journal.read_text(), 10, journal.read_text)
        server.restart()
        service.client().write("sys/unseal", {"key": service.share})

        wait_for(lambda: program.poll() is not None, 30, journal.read_text)
    finally:
        program.kill()
    assert program.wait() == 0, journal.read_text()
    assert vm.secrets["db/password"] == PASSWORD


def test_a_running_vm_gets_new_values(service: Configured, tmp_path: Path) -> None:
    vm = Vm(tmp_path, user_data(service, "db=app/web", "app/web"))
    vm.start()
    service.client().write(f"secrets/users/{ADA}/app/web", {"new": PASSWORD})

    wrong = vm.start("-", tokens=user_data(service, "--tokens", "web=app/db"))
    assert (wrong[0], "another secret" in wrong[1]) == (1, True), wrong
    right = vm.start("-", tokens=user_data(service, "--tokens", "app/web"))

    assert right[0] == 0, right
    assert vm.secrets == {"db/key": PASSWORD, "web/new": PASSWORD}


def test_a_secret_is_delivered_from_a_locker(service: Configured, tmp_path: Path) -> None:
    login = service.log_in("personal", ADA)
    response = login.write("auth/token/create", {"policies": ["default"], "num_uses": 2, "ttl": "1h", "renewable": False})
    locker = response["auth"]["client_token"]
    service.client(locker).write("cubbyhole/job", {"password": PASSWORD})

    vm = Vm(tmp_path, user_data(service, "job", FEDCLOUD_LOCKER_TOKEN=locker))

    assert vm.start()[0] == 0
    assert vm.secrets == {"job/password": PASSWORD}
    assert "cannot read it" in secrets_for_vm(service, "job", FEDCLOUD_LOCKER_TOKEN=locker).stderr


def test_a_missing_secret_is_found_before_the_vm_is_created(service: Configured) -> None:
    result = secrets_for_vm(service, "app/db", "app/dbb")

    assert (result.returncode, result.stdout) == (1, "")
    assert "app/dbb: there is no such secret" in result.stderr


@pytest.mark.parametrize(
    ("path", "claims", "expected"),
    [
        ("secrets/vos/vo.one/shared", {}, "secrets-for-vm --login vo.one"),
        ("secrets/vos/vo.one/shared", {"entitlements": ["urn:two"]}, "not a member"),
        ("secrets/vos/vo.three/shared", {}, "has no folder"),
        ("app/db", {"azp": "other"}, "client that the service does not accept"),
        ("app/db", {"iat": 1_700_000_000, "exp": 1_700_003_600}, "has expired"),
    ],
)
def test_a_refusal_names_its_cause(service: Configured, path: str, claims: dict[str, Any], expected: str) -> None:
    result = secrets_for_vm(service, path, OIDC_ACCESS_TOKEN=service.provider.token(ADA, **claims))

    assert (result.returncode, expected in result.stderr) == (1, True), result.stderr
    assert ("new access token" in result.stderr) == ("exp" in claims)


@pytest.mark.parametrize("form", [[], ["--as-yaml"]])
def test_a_service_waits_for_the_secrets(service: Configured, tmp_path: Path, form: list[str]) -> None:
    data = user_data(service, "app/db", "--service", "app", *form)
    assert Vm(tmp_path, data).start()[0] == 0

    lines = (tmp_path / "etc/systemd/system/app.service.d/egi-secrets.conf").read_text().splitlines()
    assert {"Requires=egi-secrets.service", "After=egi-secrets.service"} < set(lines)
    assert "systemctl restart --no-block app.service" in (yaml.safe_load(data)["runcmd"] if form else data)
    assert ("#cloud-config" in data) == bool(form), "its lists would replace those of the image"


def test_a_running_service_is_restarted_also_with_own_user_data(service: Configured, tmp_path: Path) -> None:
    (tmp_path / "own").write_text("#cloud-config\npackages: [postgresql]\n")

    data = user_data(service, "app/db", "--service", "app", "--cloud-config", str(tmp_path / "own"))

    assert "systemctl restart --no-block app.service" in data


def test_the_users_own_user_data_is_included(service: Configured, tmp_path: Path) -> None:
    own = "#cloud-config\npackages: [postgresql]  # für die Datenbank\n"
    (tmp_path / "own").write_text(own)

    parts = email.message_from_string(user_data(service, "app/db", "--cloud-config", str(tmp_path / "own"))).get_payload()

    contents = [part.get_payload(decode=True).decode() for part in parts]  # type: ignore[union-attr]
    assert contents[0] == own
    assert [each for each in contents[1:] if "#cloud-config" in each] == [], "cloud-init would merge the two"
    assert '"token": "' in contents[1]


def test_an_orchestrator_gives_a_vm_its_secrets(service: Configured, orchestrator: dict[str, str], tmp_path: Path) -> None:
    paths = ("app=secrets/vos/vo.one/im/app", "other=secrets/vos/vo.two/app")
    vm = Vm(tmp_path, user_data(service, *paths, **orchestrator))

    assert vm.start()[0] == 0
    assert vm.secrets == {"app/key": PASSWORD, "other/key": PASSWORD}


def test_a_removed_orchestrator_gets_nothing_new_but_its_wrapped_response_still_opens(service, tmp_path):
    path, declaration = "app=secrets/vos/vo.two/app", declared(service.provider)
    service.run(declaration | {"services": [*ORCHESTRATORS, ORCHESTRATORS[0] | {"name": "former"}]}).succeeded()
    login = orchestrator_login(service, "former")
    vm = Vm(tmp_path, user_data(service, path, **login))

    service.run(declaration | {"services": ORCHESTRATORS}).succeeded()

    assert secrets_for_vm(service, path, **login).returncode != 0
    assert (vm.start()[0], vm.secrets) == (0, {"app/key": PASSWORD})


@pytest.mark.parametrize(
    ("method", "path", "wrapped_for"),
    [
        ("GET", "secrets/vos/vo.one/im/app", ""),
        ("GET", "secrets/vos/vo.one/im/app", "0"),  # the server does not wrap this response
        ("GET", "secrets/vos/vo.one/im/app", "25h"),
        ("PUT", "secrets/vos/vo.one/im/app", "1h"),
        ("DELETE", "secrets/vos/vo.one/im/app", "1h"),
        ("LIST", "secrets/vos/vo.one/im", "1h"),
        ("GET", "secrets/vos/vo.one/shared", "1h"),
        ("GET", "secrets/vos/vo.two/app/more", "1h"),
        ("GET", f"secrets/users/{ADA}/app/db", "1h"),
        ("POST", "auth/token/create", "1h"),
        ("POST", "auth/approle/role/im/secret-id", "1h"),
    ],
)
def test_an_orchestrator_is_denied_all_other_paths(
    service: Configured, orchestrator: dict[str, str], method: str, path: str, wrapped_for: str
) -> None:
    login = {name.removeprefix("VAULT_").lower(): value for name, value in orchestrator.items()}
    token = service.client().write("auth/approle/login", login)["auth"]["client_token"]
    headers = {"X-Vault-Token": token, **({"X-Vault-Wrap-TTL": wrapped_for} if wrapped_for else {})}

    response = service.client()._transport.request(method, f"/v1/{path}", headers, json={} if method[0] == "P" else None)

    assert response.status_code == 403, response.text


def test_a_program_starts_with_its_secrets(service: Configured, orchestrator: dict[str, str], tmp_path: Path) -> None:
    folder = tmp_path / "secrets"
    folder.mkdir(mode=0o700)
    (folder / "app_key").touch()
    (folder / "app_key").chmod(0o666)  # as another user could have made it
    data = user_data(service, "--tokens", "app=secrets/vos/vo.one/im/app", **orchestrator)

    first = start_program(service, folder, data, "cat", f"{folder}/app_key")
    second = start_program(service, folder, data, "echo", "started")

    assert (first.returncode, first.stdout) == (0, PASSWORD), first.stderr
    assert {path.stat().st_mode & 0o077 for path in (folder, folder / "app_key")} == {0}
    assert (second.returncode, second.stdout) == (1, "")
    assert "SOMEBODY ELSE HAS OPENED THIS SECRET" in second.stderr


@pytest.mark.parametrize(
    "service", ["Europe/Bratislava", "America/St_Johns", pytest.param("UTC", marks=pytest.mark.long)], indirect=True
)
def test_the_expiry_time_of_a_token_is_in_utc(service: Configured) -> None:
    before = int(time.time())
    until = tokens(user_data(service, "app/db"))["db"]["until"]

    assert before <= datetime.fromisoformat(until).astimezone(UTC).timestamp() - 3600 <= time.time()


@pytest.fixture
def other(service, tmp_path):
    """Another address, which the programs trust, and which records their requests."""
    authority = Authority(tmp_path)
    (tmp_path / "both").write_text(authority.ca_file.read_text() + service.cluster.servers[0].ca_file.read_text())
    with network.relay(service.cluster.servers[0], authority) as relay:
        relay.variables = {"VAULT_ADDR": f"https://localhost:{relay.server_port}", "SSL_CERT_FILE": str(tmp_path / "both")}
        yield relay


def test_a_token_goes_only_to_the_service_that_issued_it(service, other, tmp_path):
    (tmp_path / "tokens").write_text(data := user_data(service, "--tokens", "app/db"))

    started = start_program(service, tmp_path / "run", data, "cat", f"{tmp_path}/run/db_password", **other.variables)
    waited = secrets_for_vm(service, "--wait", str(tmp_path / "tokens"), **other.variables)

    assert (started.stdout, waited.stdout, other.seen) == (PASSWORD, "db: opened\n", [])


def test_a_vm_refuses_the_tokens_of_another_service(service, other, tmp_path):
    vm = Vm(tmp_path, user_data(service, "app/db"))
    given = json.loads(user_data(service, "--tokens", "app/db"))
    given["db"]["service"] = other.variables["VAULT_ADDR"]

    code, journal = vm.start("-", tokens=json.dumps(given))

    assert (code, "The tokens are not from https://localhost" in journal, vm.secrets, other.seen) == (1, True, {}, [])


def test_tokens_without_a_service_are_refused(service, other, tmp_path):
    entry = json.loads(user_data(service, "--tokens", "app/db"))["db"]
    (tmp_path / "tokens").write_text(
        data := json.dumps({"db": {name: entry[name] for name in ("token", "until")}}, indent=2)
    )

    started = start_program(service, tmp_path / "run", data, "true", **other.variables)
    waited = secrets_for_vm(service, "--wait", str(tmp_path / "tokens"), **other.variables)
    on_vm, _ = Vm(tmp_path, user_data(service, "app/db")).start("-", tokens=data)

    assert (started.returncode, waited.returncode, on_vm, other.seen) == (1, 2, 1, [])
    steal(service, entry)  # it is still unused


def deliver(service, folder, *options, **secrets):
    """Run run-with-secrets with these secrets, and return the visible files of the folder."""
    for name, values in secrets.items():
        service.client().write(f"secrets/users/{ADA}/again/{name}", values)
    data = user_data(service, "--tokens", *(f"again/{name}" for name in secrets))
    result = start_program(service, folder, data, "ls", str(folder), options=options)
    assert result.returncode == 0, result.stderr
    return result.stdout.split()


def test_the_file_of_a_removed_key_is_removed_and_no_other(service, tmp_path):
    deliver(service, tmp_path, db={"password": "1", "old": "2", "admin_user": "3"})
    deliver(service, tmp_path, db_admin={"password": "4", "user": "5"})
    (tmp_path / "db_notes").touch()

    assert deliver(service, tmp_path, db={"password": "6"}) == [
        "db_admin_password",
        "db_admin_user",
        "db_notes",
        "db_password",
    ]
    assert deliver(service, tmp_path, db_admin={"user": "5"}) == ["db_admin_user", "db_notes", "db_password"]


@pytest.mark.skipif(os.geteuid() != 0, reason="needs another user")
@pytest.mark.parametrize("change", ["own record", "link", "pipe", "other entries", "damaged"])
def test_a_changed_record_makes_root_remove_nothing_else(service, tmp_path, change):
    folder, outside = tmp_path / "run", tmp_path / "outside"
    deliver(service, folder, "--owner", "999", db={"password": "1"})
    (record,) = folder.glob(".*")
    outside.write_text('{"db_notes": "db"}')
    (folder / "db_link").symlink_to(tmp_path)
    for name in ("db_notes", "notes"):
        (folder / name).touch()
    record.unlink()
    if change == "own record":
        record.write_text(outside.read_text())
        os.chown(record, 999, -1)
    elif change == "link":
        record.symlink_to(outside)
    elif change == "pipe":
        os.mkfifo(record)
    else:
        record.write_text("[" if change == "damaged" else json.dumps(dict.fromkeys(["db_link/outside", "notes"], "db")))

    files = deliver(service, folder, "--owner", "999", db={"password": "2"})

    assert (files, outside.read_text()) == (["db_link", "db_notes", "db_password", "notes"], '{"db_notes": "db"}')


def test_a_full_standard_output_is_not_blamed_on_the_service(service, tmp_path):
    (tmp_path / "tokens").write_text(user_data(service, "--tokens", "app/db"))
    for options in (["--tokens", "app/db"], ["app/db"], ["--wait", str(tmp_path / "tokens")]):
        with Path("/dev/full").open("w") as full:
            arguments = command_arguments(service, *options, OIDC_ACCESS_TOKEN=service.provider.token(ADA))
            result = subprocess.run(**arguments, stdout=full, stderr=subprocess.PIPE, text=True, check=False, timeout=60)
        assert (result.returncode, result.stderr.splitlines()[-1]) == (1, "Error: Standard output: No space left on device")
