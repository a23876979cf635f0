import io
import os
import secrets
import signal
import sys
import tty
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from unittest import mock

import pytest
from egi_secrets_client import fedcloud, secrets_for_vm
from egi_secrets_client.commands import run

from testkit.local.fedcloud.faults import SimulatedInterrupt
from testkit.local.fedcloud.user import CommandResult, User
from testkit.local.personas import PersonaService, running


@pytest.fixture(scope="session")
def client_service(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PersonaService]:
    with running(tmp_path_factory.mktemp("client"), vault_config_older_folders=True) as service:
        yield service


@pytest.fixture
def user(client_service: PersonaService, tmp_path: Path) -> User:
    return User(client_service, tmp_path, f"{secrets.token_hex(8)}@egi.eu")


@pytest.fixture
def started(monkeypatch):
    """Collects the variables that `run` of `quick_user` would set, because the command would replace pytest."""
    calls = []
    monkeypatch.setattr(run, "_execute", lambda *arguments: calls.append(arguments[-1]))
    monkeypatch.setattr(run, "_memory_files", lambda *_: [])
    return calls


def read_terminal(descriptor: int) -> str:
    shown = b""
    with os.fdopen(descriptor, "rb", 0) as terminal, suppress(OSError):  # Linux reports the end as an error
        while chunk := terminal.read(65536):
            shown += chunk
    return shown.decode()


@pytest.fixture
def quick_user(client_service: PersonaService, tmp_path: Path, monkeypatch, capfdbinary) -> User:
    """A user whose commands run in this process, which is ten times as fast. The first argument can be `secrets-for-vm`."""
    config = tmp_path / ".config/fedcloud"
    replaced = {
        "base.settings.CONFIG": config,
        "base.cached_logins.LOGINS": config / "logins",
        "store.undo_journal.JOURNALS": config / "undo",
        "store.encryption.ITERATIONS": 1,
    }
    for name, value in replaced.items():
        monkeypatch.setattr(f"egi_secrets_client.{name}", value)
    monkeypatch.chdir(tmp_path)

    class QuickUser(User):
        def tries(self, *arguments, stdin=b"", **variables) -> CommandResult:
            is_for_vm, code = arguments[0] == "secrets-for-vm", 0
            argv = [*arguments] if is_for_vm else ["fedcloud", "secret", *arguments]
            log = {"FEDCLOUD_LOG_FILE": os.devnull, "FEDCLOUD_LOG_CONFIG_FILE": os.devnull}
            with (
                mock.patch.dict(os.environ, self.variables | log | variables, clear=True),
                mock.patch.multiple(sys, argv=argv, stdin=io.TextIOWrapper(io.BytesIO(stdin))),
                mock.patch("os.umask"),
                mock.patch("sys.excepthook"),
            ):
                try:
                    (secrets_for_vm.main if is_for_vm else fedcloud.cli)()
                except SystemExit as end:
                    code = end.code
                except KeyboardInterrupt as interrupt:
                    if not isinstance(interrupt.__context__, SimulatedInterrupt):
                        raise
                    code = -signal.SIGINT
            out, stderr = capfdbinary.readouterr()
            return (
                CommandResult(1, out, f"{stderr.decode()}{code}\n")
                if isinstance(code, str)
                else CommandResult(code, out, stderr.decode())
            )

        def sees(self, *arguments, stdin=b"") -> str:
            """Run a command with its output on a terminal, and return what the terminal receives."""
            ours, theirs = os.openpty()
            tty.setraw(theirs)
            with ThreadPoolExecutor() as pool:
                shown = pool.submit(read_terminal, ours)
                with (
                    os.fdopen(theirs, "w", encoding="utf-8") as screen,
                    mock.patch.multiple(sys, stdout=screen, stderr=screen),
                ):
                    error = self.tries(*arguments, stdin=stdin).stderr
            return shown.result() + error

    return QuickUser(client_service, tmp_path, f"{secrets.token_hex(8)}@egi.eu")
