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
from ..base.credentials import APPROLE, LOCKER, Options, given_credentials
from ..base.messages import UsageError, inform, redacted
from ..base.paths import check_vo, parse_path
from ..base.settings import TOKEN_SETTINGS
from ..base.values import Values
from ..formats.output import as_bytes
from ..formats.variables import NAME, NOT_PERSONAL, Place, Wanted, check_found, parse_reference, variables
from ..store import encryption
from ..store.folder import Folder, MissingError, check_same_user
from .options import complete_file, complete_path, connect, decrypt_options, folder_options, passphrase_of

if TYPE_CHECKING:
    from click.shell_completion import CompletionItem

TOKENS = {
    *("OIDC_ACCESS_TOKEN", "VAULT_TOKEN", "BAO_TOKEN", "VAULT_ROLE_ID", "VAULT_SECRET_ID"),
    *(f"FEDCLOUD_{name.upper()}" for name in TOKEN_SETTINGS),
}
NOT_FOUND, NOT_STARTED = 127, 126  # the exit codes that a shell uses for these errors
IN_QUOTES = ". Variables are not expanded in single quotes, so remove those"
MIN_PARALLEL = 3  # secrets. Two are read sooner over the open connection than over a new one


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
@click.option(
    "--env-file",
    "env_files",
    multiple=True,
    metavar="FILE",
    shell_complete=complete_file,
    help="Set the variables of this .env file",
)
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

    Your tokens are removed from the command's environment. This is not a sandbox: the command can still read your files.
    """
    check_vo(options["vo"])
    file_arguments = [(each, binary_file) for each in files] + [(each, True) for each in decoded]
    wanted = _parse_arguments(arguments, file_arguments, options)
    if not (wanted or env_files) or not command:
        raise UsageError("The path or the command is missing. Usage: fedcloud secret run [OPTIONS] PATH... -- COMMAND...")
    if binary_file and not file_arguments:
        raise UsageError("A variable cannot hold a binary file. Omit -b, or write --file NAME=PATH:KEY")
    inherited, references = _inherited_environment(), []
    if env_files:
        from ..formats.expansion import EnvFiles
        from ..formats.reading import read_env_files

        _refuse_locker("--env-file", options)
        entries = EnvFiles(read_env_files(env_files), inherited)
        references = entries.references(wanted)
    if options["vo"] is None and (vos := {each.place.vo for each in wanted + references} - {""}) and _is_job(options):
        wanted = _parse_arguments(arguments, file_arguments, {**options, "vo": min(vos)})
    program = _find_program(command[0])  # before a secret can override PATH, or a use of a locker is spent
    passphrase = passphrase_of(decrypt_key, passphrase_file, ask=ask_passphrase)
    memory = _memory_files(len(file_arguments), inherited)

    stored = _read_secrets(wanted + references, options, no_prefix=no_prefix)
    secrets = {place: encryption.in_clear(secret, passphrase, place.path) for place, secret in stored.items()}
    environment = variables(wanted, secrets, no_prefix=no_prefix)
    for request, file in zip((each for each in wanted if each.is_file), memory):
        source = f"{redacted(request.key)} in {redacted(request.place.path)}"
        file.write_bytes(as_bytes(secrets[request.place][request.key], source, binary=request.is_binary))
        environment[request.name] = str(file)
    if env_files:
        fixed = {each.name for each in wanted} if no_prefix else environment  # a file overrides a secret of --no-prefix
        environment |= entries.expanded(
            environment, {each: variables([each], secrets)[each.name] for each in references}, fixed
        )
    try:
        _execute(program, command, inherited, environment)
    except FileNotFoundError:
        _exit_cannot_start(command[0], _why_missing(program), NOT_FOUND)
    except OSError as error:
        too_large = ". A variable is limited to 128 KiB. Pass a larger value with --file"
        _exit_cannot_start(command[0], f"{error.strerror}{too_large * (error.errno == errno.E2BIG)}", NOT_STARTED)


def _inherited_environment() -> dict[str, str]:
    """Return the user's environment without the tokens, and without the LC_CTYPE that Python sets in the locale C."""
    inherited = {name: value for name, value in os.environ.items() if name.upper() not in TOKENS}
    with suppress(OSError):
        if "LC_CTYPE" in inherited:
            original = re.findall(b"(?:^|\0)LC_CTYPE=([^\0]*)", Path("/proc/self/environ").read_bytes())
            del inherited["LC_CTYPE"]
            inherited.update(("LC_CTYPE", os.fsdecode(value)) for value in original)
    return inherited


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


def _read_secrets(wanted: Sequence[Wanted], options: Options, *, no_prefix: bool) -> dict[Place, Values]:
    """Read each secret once, and at the same time if the tokens have unlimited uses."""
    if not (places := [*dict.fromkeys(request.place for request in wanted)]):
        return {}
    if len(vos := {options["vo"] or "", *(place.vo for place in places)} - {""}) > 1:
        raise UsageError(f"One command can use only one VO, but this one names {' and '.join(sorted(vos))}")
    service = connect()
    folders = {
        vo: Folder(service, {**options, "vo": vo or None}, read_only=True) for vo in sorted({place.vo for place in places})
    }
    if len(folders) > 1:
        check_same_user(*folders.values())
    if no_prefix and not all(name or folders[vo].is_personal(path) for (vo, path), name, *_ in wanted):
        raise UsageError(NOT_PERSONAL)
    for vo, path in places:
        folders[vo].check_name(path)

    missing: dict[Place, str] = {}

    def read(place: Place) -> Values:
        try:
            return folders[place.vo].read(place.path, IN_QUOTES * ("${" in place.path))
        except MissingError as error:
            if not folders[place.vo].can_spare_requests:
                raise
            missing[place] = str(error)
            return {}

    if len(places) >= MIN_PARALLEL and all(folder.can_spare_requests for folder in folders.values()):
        from ..store.concurrency import AT_ONCE, REQUESTS_PER_SECOND, map_concurrently

        service.interval = 1 / REQUESTS_PER_SECOND if len(places) > AT_ONCE else 0  # one batch is far below the rate limit
        secrets = map_concurrently(read, places, iter)
    else:
        secrets = [*map(read, places)]
    service.close()  # no cleanup runs after exec
    found = {place: secret for place, secret in zip(places, secrets) if place not in missing}
    check_found(wanted, found, [missing[place] for place in places if place in missing])
    return found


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
        _refuse_locker("A reference", options)
        return parse_reference(named[1], named[2])
    if not (named := re.fullmatch(f"({NAME})=(.+):([^:]+)", argument)):
        raise UsageError("Write NAME=PATH:KEY, with letters, digits and _ in NAME. For a path with `=`, write ./PATH")
    return Wanted(Place(options["vo"] or "", parse_path(named[2])), name=named[1], key=named[3])


def _refuse_locker(subject: str, options: Options) -> None:
    if any(credential.kind == LOCKER and credential.value for credential in given_credentials(options)):
        raise UsageError(f"{subject} does not work in a locker. Write NAME=PATH:KEY, or unset FEDCLOUD_LOCKER_TOKEN")
