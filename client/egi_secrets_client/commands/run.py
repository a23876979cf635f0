"""`run`: starts a command with secrets as environment variables."""

from __future__ import annotations

import errno
import os
import re
import sys
from pathlib import Path
from typing import NoReturn

import click

from ..base.messages import UsageError, inform
from ..base.paths import parse_path
from ..base.settings import TOKEN_SETTINGS
from ..formats.variables import Wanted, variables
from ..store import encryption
from ..store.folder import Folder
from .options import connect, decrypt_options, folder_options, passphrase_of

TOKENS = {
    *("OIDC_ACCESS_TOKEN", "VAULT_TOKEN", "BAO_TOKEN", "VAULT_ROLE_ID", "VAULT_SECRET_ID"),
    *(f"FEDCLOUD_{name.upper()}" for name in TOKEN_SETTINGS),
}
NOT_FOUND, NOT_STARTED = 127, 126  # the exit codes that a shell uses for these errors


class RunCommand(click.Command):
    """A click command that collects the arguments after `--` in `command`. By default, click discards the separator."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the arguments before the first `--` that is not the value of an option."""
        options = [option for option in self.params if isinstance(option, click.Option) and not option.is_flag]
        end = 0
        while end < len(args) and args[end] != "--":
            end += 2 if any(args[end] in option.opts for option in options) else 1
        rest = super().parse_args(ctx, args[:end])
        ctx.params["command"] = args[end + 1 :]
        return rest


@click.command(cls=RunCommand)
@click.argument("arguments", nargs=-1, metavar="PATH... -- COMMAND...")
@decrypt_options
@folder_options
def run(
    *,
    arguments: tuple[str, ...],
    command: list[str],
    decrypt_key: str | None,
    passphrase_file: str | None,
    ask_passphrase: bool,
    **options: str | None,
) -> None:
    """Run a command with secrets as environment variables.

    \b
    PATH           each value of the secret, as SECRET_<KEY>
    NAME=PATH:KEY  one value, as the variable NAME

    Your tokens are removed from the command's environment. This is not a sandbox: the command can still read your files.
    """
    import shutil

    wanted = [_parse_argument(argument) for argument in arguments]
    if not wanted or not command:
        raise UsageError("The path or the command is missing. Usage: fedcloud secret run [OPTIONS] PATH... -- COMMAND...")
    program = shutil.which(command[0])  # resolve it now, before a secret can override PATH or a locker use is consumed
    if not program:
        exists = "/" in command[0] and Path(command[0]).exists()
        _exit_cannot_start(
            command[0], "it is not executable" if exists else "not found", NOT_STARTED if exists else NOT_FOUND
        )
    passphrase = passphrase_of(decrypt_key, passphrase_file, ask=ask_passphrase)
    folder, secrets = Folder(connect(), options, read_only=True), {}
    for path in dict.fromkeys(request.path for request in wanted):
        folder.check_name(path)
        secrets[path] = encryption.in_clear(folder.read(path), passphrase, path)
    folder.login.service.close()  # close it explicitly, because no cleanup runs after exec
    inherited = {name: value for name, value in os.environ.items() if name.upper() not in TOKENS}
    try:
        _execute(program, command, inherited, variables(wanted, secrets))
    except OSError as error:
        too_large = ". A variable is limited to 128 KiB. Write a larger value to a file with `get -o`"
        _exit_cannot_start(command[0], f"{error.strerror}{too_large * (error.errno == errno.E2BIG)}", NOT_STARTED)


def _execute(program: str, command: list[str], inherited: dict[str, str], secrets: dict[str, str]) -> NoReturn:
    """Replace this process with the command. Windows cannot do that, so there it waits for the command."""
    import signal

    if not hasattr(signal, "SIGPIPE"):  # Windows
        import subprocess

        signal.signal(signal.SIGINT, lambda *_: None)  # the command also gets Ctrl-C, and decides whether to exit
        sys.exit(subprocess.call([program, *command[1:]], env=inherited | secrets))
    environment = {os.fsencode(name): os.fsencode(value) for name, value in inherited.items()}
    environment |= {name.encode(): value.encode() for name, value in secrets.items()}
    for ignored in (signal.SIGPIPE, signal.SIGXFSZ):  # Python ignores them, and the command would inherit that
        signal.signal(ignored, signal.SIG_DFL)
    os.execve(program, command, environment)  # noqa: S606


def _exit_cannot_start(program: str, reason: str, code: int) -> NoReturn:
    inform(f"Error: The command {program.partition('=')[0]!r} cannot be started: {reason}")
    sys.exit(code)


def _parse_argument(argument: str) -> Wanted:
    if not re.match("[^/]*=", argument):
        return Wanted(parse_path(argument))
    if not (named := re.fullmatch(r"([A-Za-z_][A-Za-z0-9_]*)=(.+):([^:]+)", argument)):
        raise UsageError("Write NAME=PATH:KEY, with letters, digits and _ in NAME. For a path with `=`, write ./PATH")
    return Wanted(path=parse_path(named[2]), name=named[1], key=named[3])
