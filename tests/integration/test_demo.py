"""`make demo` in a bare copy of the checkout, for somebody who also uses a real service."""

import json
import os
import re
import shlex
import signal
import socket
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from xml.etree import ElementTree

import pytest

from testkit.manual import Page
from testkit.paths import ROOT
from testkit.project_files import copy_project
from testkit.waiting import wait_for

pytestmark = pytest.mark.long


@pytest.fixture
def checkout(tmp_path: Path) -> Iterator[Path]:
    """The project's files, at a path that is too long for a Unix socket. Only the server's download is there already."""
    place = tmp_path / ("deep" * 25)
    copy_project(place)
    (place / ".cache").mkdir()
    if (ROOT / ".cache/releases").exists():
        (place / ".cache/releases").symlink_to(ROOT / ".cache/releases")
    yield place
    subprocess.run(["make", "demo-down"], cwd=place, check=True)


@pytest.fixture
def other_service() -> Iterator[socket.socket]:
    """A mock of the real service in the user's settings. No client may connect to it."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        listener.setblocking(False)
        yield listener


def without_random_values(text: str) -> list[str]:
    """Return the lines of the output without its port, its password, and which node was active."""
    return re.sub(r"localhost:\d+|\b[0-9a-f]{12}\b|vault-(iisas|infn|ifca)", "…", text).splitlines()


def processes_in(place: Path) -> list[str]:
    found = []
    for link in Path("/proc").glob("[0-9]*/cwd"):
        with suppress(OSError):  # it has ended, or belongs to another user
            found += [link.parent.name] if link.readlink().is_relative_to(place) else []
    return found


def test_demo_runs_and_the_commands_that_it_prints_work(
    checkout: Path, other_service: socket.socket, tmp_path: Path
) -> None:
    other, home, refusing = f"https://localhost:{other_service.getsockname()[1]}", tmp_path / "home", tmp_path / "bin"
    (home / ".config/fedcloud").mkdir(parents=True)
    (home / ".config/fedcloud/config.yaml").write_text(f"vault_endpoint: {other}\n")
    refusing.mkdir()
    for name in ("sudo", "apt-get", "dpkg-query", "podman", "gpg", "ssh", "ansible-playbook"):
        (refusing / name).symlink_to("/bin/false")
    theirs = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "MAKE", "MFLAGS"))}
    theirs |= dict.fromkeys(("VAULT_ADDR", "BAO_ADDR", "FEDCLOUD_VAULT_ENDPOINT", "FEDCLOUD_MYTOKEN_SERVER"), other)
    theirs |= dict.fromkeys(("VAULT_TOKEN", "BAO_TOKEN", "FEDCLOUD_VAULT_TOKEN", "FEDCLOUD_MYTOKEN"), "of-the-other")
    theirs |= {"EGI_SECRETS_NODES": f"{other}={other}", "PATH": f"{refusing}:{os.environ['PATH']}"}

    def shell(*lines: str, code: int = 0, **more: str) -> str:
        command = ["bash", "-e", "-o", "pipefail", "-c", "\n".join(lines)]
        result = subprocess.run(command, cwd=checkout, env=theirs | more, capture_output=True, text=True, check=False)
        assert result.returncode == code, result.stdout + result.stderr
        return result.stderr if code else result.stdout

    begin, point, read, start, end = Page("docs/lab.md").section("The demo").block("make demo").splitlines()
    output = shell(begin)
    password = re.findall(r"password=(\w+)", output)[0]
    *printed, log_in, printed_end = re.findall(r"(?m)^    (\S.*)", output)
    assert [shlex.split(each, comments=True) for each in (*printed, printed_end)] == [
        shlex.split(each) for each in (point, read, start, end)
    ]

    def user(*lines: str, code: int = 0) -> str:
        return shell(point, *lines, code=code, HOME=str(home))

    drawn = ElementTree.parse(ROOT / "docs/img/demo.svg").iterfind("{*}text")  # noqa: S314 - our own file
    picture = "\n".join("".join(line.itertext()) for line in drawn)
    assert without_random_values(picture) == without_random_values(f"$ make demo\n{output}"), (
        "draw it again: demo/picture.py"
    )
    assert password in user(read)
    assert user(start) == f"{password}\n"
    assert "personal" in json.loads(user(log_in))["auth"]["policies"]
    assert output.endswith(shell("make demo")), "a second start leaves the demo as it is"

    # The additional examples in docs/lab.md.
    user("secrets-for-vm --tokens db=app/db | run-with-secrets opened true")
    assert (checkout / "opened/db_password").read_text() == password
    with_bao = 'export VAULT_TOKEN=$(bao write -field=token auth/jwt/login jwt=@.demo/tokens/{}); bao kv get "{}"'
    assert password in user(with_bao.format("ada-portal", "secrets/users/ada@egi.eu/app/db"))
    assert "permission denied" in user(with_bao.format("ben", "secrets/users/ada@egi.eu/app/db"), code=2)
    vo = "--vo vo.access.egi.eu"
    user(f"fedcloud secret login {vo}", f"fedcloud secret put {vo} shared a=b")
    assert user(f"fedcloud secret get {vo} shared a").strip() == "b"

    assert point.removeprefix(". ") in shell(f".demo/bin/{read}", code=2, HOME=str(home)), "it names the missing line"
    assert [file.name for file in home.rglob("*") if file.is_file()] == ["config.yaml"]
    with pytest.raises(BlockingIOError):
        other_service.accept()

    assert len(processes_in(checkout)) == 4
    user(end)
    assert (processes_in(checkout), (checkout / ".demo").exists()) == ([], False)


def test_demo_handles_concurrent_starts_and_restarts_after_its_servers_are_killed(checkout: Path) -> None:
    def start() -> subprocess.Popen[str]:
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "MAKE"))}
        return subprocess.Popen(["make", "demo"], cwd=checkout, env=environment, stdout=subprocess.PIPE, text=True)

    both = [start(), start()]
    assert ["The demo runs" in each.communicate()[0] for each in both] == [True, True]
    servers = [pid for pid in processes_in(checkout) if Path(f"/proc/{pid}/comm").read_text() == "bao\n"]
    assert len(servers) == 3

    for pid in servers:
        os.kill(int(pid), signal.SIGKILL)
    with start() as again:
        assert any(line.startswith("2. Configure") for line in again.stdout), "a demo without servers is replaced"
        again.terminate()
    wait_for(lambda: not processes_in(checkout), 60)
