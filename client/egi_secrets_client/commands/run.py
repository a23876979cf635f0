"""`run`: starts a command with secrets as environment variables, or as files in memory."""

from __future__ import annotations

import errno
import os
import re
import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, NoReturn

import click

from ..base.addresses import service_url
from ..base.cached_logins import valid_logins
from ..base.credentials import APPROLE, Options, given_credentials
from ..base.messages import UsageError, inform, redacted
from ..base.paths import check_vo, parse_path
from ..formats.output import as_bytes
from ..formats.variables import (
    NAME,
    Place,
    Wanted,
    inherited_environment,
    parse_reference,
    referenced_values,
    variables,
)
from ..store import encryption
from .options import complete_file, complete_path, decrypt_options, env_file_option, folder_options, passphrase_of
from .references import has_locker, read_from_locker, read_secrets

if TYPE_CHECKING:
    from click.shell_completion import CompletionItem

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
        ctx.meta["has_command"] = end < len(args)
        return rest


def _complete(context: click.Context, parameter: click.Parameter, typed: str) -> list[CompletionItem] | list[str]:
    return (complete_file if context.meta["has_command"] else complete_path)(context, parameter, typed)


@click.command(cls=RunCommand)
@click.argument("arguments", nargs=-1, metavar="[PATH]... -- COMMAND...", shell_complete=_complete)
@click.option("--no-prefix", is_flag=True, help="Name each variable like its key. Only in your personal folder")
@env_file_option("Set the variables of this .env file")
@click.option(
    "--file", "files", multiple=True, metavar="NAME=PATH:KEY", help="Put a value in a file in memory, and its name in NAME"
)
@click.option(
    "--decoded-file", "decoded", multiple=True, metavar="NAME=PATH:KEY", help="Like --file, for a value stored with -b"
)
@click.option("--binary-file", "-b", is_flag=True, help="Decode the values of all --file options from base64")
@decrypt_options
@folder_options
def run(
    *,
    arguments: tuple[str, ...],
    command: list[str],
    no_prefix: bool,
    env_files: tuple[str, ...],
    files: tuple[str, ...],
    decoded: tuple[str, ...],
    binary_file: bool,
    decrypt_key: str | None,
    passphrase_file: str | None,
    ask_passphrase: bool,
    **options: str | None,
) -> None:
    """Run a command with secrets as environment variables, or as files in memory.

    \b
    PATH           each value of the secret, as SECRET_<KEY>, or with --no-prefix as <KEY>
    NAME=PATH:KEY  one value, as the variable NAME

    \b
    Here, after --file, and in the file of --env-file, a value can be a reference:
    NAME=secret://PATH:KEY  a value from your personal folder
    NAME=vo://VO/PATH:KEY   a value from the folder of a VO

    \b
    In the file of --env-file, ${NAME}, ${NAME:-DEFAULT} and ${NAME:?MESSAGE} are expanded.
    --env-file and --file can be repeated.
    With the token of `locker create --env-file`, the references of that file are read from the locker.

    Your tokens are removed from the command's environment. This is not a sandbox: the command can still read your files.

    A variable is limited to 128 KiB, and overrides an inherited one. Two different values for one name are an error, except
    that a later secret of --no-prefix, or a file of --env-file, overrides an earlier secret.

    The exit code is 127 if the command is not found, 126 if it cannot be started, and otherwise the command's own.
    """
    check_vo(options["vo"])
    file_arguments = [(each, binary_file) for each in files] + [(each, True) for each in decoded]
    wanted = _parse_arguments(arguments, file_arguments, options)
    if not (wanted or env_files) or not command:
        raise UsageError("The path or the command is missing. Usage: fedcloud secret run [OPTIONS] PATH... -- COMMAND...")
    if binary_file and not file_arguments:
        raise UsageError("A variable cannot hold a binary file. Omit -b, or write --file NAME=PATH:KEY")
    inherited, references = inherited_environment(), []
    if env_files:
        from ..formats.expansion import EnvFiles
        from ..formats.input_files import read_env_files

        entries = EnvFiles(read_env_files(env_files), inherited)
        references = entries.references(wanted)
    if options["vo"] is None and (vos := {each.place.vo for each in wanted + references} - {""}) and _is_job(options):
        wanted = _parse_arguments(arguments, file_arguments, {**options, "vo": min(vos)})
    program = _find_program(command[0])  # before a secret can override PATH, or a use of a locker is spent
    passphrase = passphrase_of(decrypt_key, passphrase_file, ask=ask_passphrase)
    memory = _memory_files(len(file_arguments), inherited)

    copied = bool(references) and has_locker(options)
    stored = read_secrets(wanted if copied else wanted + references, options, no_prefix=no_prefix)
    secrets = {place: encryption.in_clear(secret, passphrase, place.path) for place, secret in stored.items()}
    environment = variables(wanted, secrets, no_prefix=no_prefix)
    for request, file in zip((each for each in wanted if each.is_file), memory):
        source = f"{redacted(request.key)} in {redacted(request.place.path)}"
        file.write_bytes(as_bytes(secrets[request.place][request.key], source, binary=request.is_binary))
        environment[request.name] = str(file)
    if env_files:
        values = referenced_values(references, read_from_locker(references, options) if copied else secrets)
        fixed = {each.name for each in wanted} if no_prefix else environment  # a file overrides a secret of --no-prefix
        environment |= entries.expanded(environment, values, fixed)
    try:
        _execute(program, command, inherited, environment)
    except FileNotFoundError:
        _exit_cannot_start(command[0], _why_missing(program), NOT_FOUND)
    except OSError as error:
        too_large = ". A variable is limited to 128 KiB. Pass a larger value with --file"
        _exit_cannot_start(command[0], f"{error.strerror}{too_large * (error.errno == errno.E2BIG)}", NOT_STARTED)


def _is_job(options: Options) -> bool:
    """Return whether the command has only the login of a job, which has no personal folder."""
    kinds = {credential.kind for credential in given_credentials(options)}
    return options["role"] is not None or (kinds == {APPROLE} and not valid_logins(service_url()))


def _why_missing(program: str) -> str:
    """Explain "No such file" for a program that exists."""
    with suppress(OSError), Path(program).open("rb") as file:
        if first := re.match(rb"#![ \t]*([^ \t\n]+)", file.read(256)):
            advice = ". Save the script with Unix line endings" * first[1].endswith(b"\r")
            return f"its interpreter {os.fsdecode(first[1])!r} was not found{advice}"
    return "its interpreter or dynamic loader was not found"


def _find_program(name: str) -> str:
    import shutil

    if not (program := shutil.which(name)):
        exists = "/" in name and Path(name).exists()
        missing = "not found" + ". For a command line of a shell, write: -- sh -c '…'" * (" " in name)
        _exit_cannot_start(name, "it is not executable" if exists else missing, NOT_STARTED if exists else NOT_FOUND)
    return program


def _memory_files(count: int, inherited: dict[str, str]) -> list[Path]:
    if not count:
        return []
    from ..formats import memory_files

    return memory_files.create(count, inherited)


def _execute(program: str, command: list[str], inherited: dict[str, str], secrets: dict[str, str]) -> NoReturn:
    """Replace this process with the command. Windows cannot do that, so there it waits for the command."""
    import signal

    if not hasattr(signal, "SIGPIPE"):  # Windows
        import subprocess

        signal.signal(signal.SIGINT, lambda *_: None)  # the command also gets Ctrl-C, and decides whether to exit
        sys.exit(subprocess.call([program, *command[1:]], env=inherited | secrets))
    environment = {os.fsencode(name): os.fsencode(value) for name, value in inherited.items()}
    environment |= {name.encode(): value.encode(errors="surrogateescape") for name, value in secrets.items()}
    for ignored in (signal.SIGPIPE, signal.SIGXFSZ):  # Python ignores them, and the command would inherit that
        signal.signal(ignored, signal.SIG_DFL)
    try:
        os.execve(program, command, environment)  # noqa: S606
    except OSError as error:
        if error.errno != errno.ENOEXEC:
            raise
        os.execve("/bin/sh", ["/bin/sh", "--", program, *command[1:]], environment)  # noqa: S606 - a script without #!


def _exit_cannot_start(program: str, reason: str, code: int) -> NoReturn:
    inform(f"Error: The command {program.partition('=')[0]!r} cannot be started: {reason}")
    sys.exit(code)


def _parse_arguments(arguments: Sequence[str], files: Sequence[tuple[str, bool]], options: Options) -> list[Wanted]:
    """Return what the arguments select. Each of `files` is an argument, and whether its value is decoded."""
    wanted = [
        _parse_named(each, options) if re.match("[^/]*=", each) else Wanted(Place(options["vo"] or "", parse_path(each)))
        for each in arguments
    ]
    return wanted + [_parse_named(each, options)._replace(is_file=True, is_binary=binary) for each, binary in files]


def _parse_named(argument: str, options: Options) -> Wanted:
    if named := re.fullmatch(f"({NAME})=((?:secret|vo)://.*)", argument):
        if has_locker(options):
            raise UsageError("A reference as an argument does not work in a locker. Write NAME=PATH:KEY, or use --env-file")
        return parse_reference(named[1], named[2])
    if not (named := re.fullmatch(f"({NAME})=(.+):([^:]+)", argument)):
        raise UsageError("Write NAME=PATH:KEY, with letters, digits and _ in NAME. For a path with `=`, write ./PATH")
    return Wanted(Place(options["vo"] or "", parse_path(named[2])), name=named[1], key=named[3])
