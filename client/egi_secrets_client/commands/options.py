"""Command-line options and helpers that several subcommands share."""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import closing
from typing import TYPE_CHECKING, Any, TypeVar

import click

from ..base.addresses import service_url
from ..base.messages import ProblemError, UsageError
from ..base.service import Service
from ..base.text import decode
from ..store.folder import Folder

if TYPE_CHECKING:
    from click.shell_completion import CompletionItem

Function = TypeVar("Function", bound=Callable[..., Any])


def together(*decorators: Callable[[Any], Any]) -> Callable[[Function], Function]:
    """Combine several click decorators into one."""

    def decorate(function: Function) -> Function:
        for decorator in reversed(decorators):
            function = decorator(function)
        return function

    return decorate


def complete_file(context: click.Context, parameter: click.Parameter, typed: str) -> list[CompletionItem]:
    """Let the shell complete the name of a file."""
    return click.Path().shell_complete(context, parameter, typed)


def complete_path(context: click.Context, parameter: click.Parameter, typed: str) -> list[str]:
    """Return the secrets or folders with which the Tab key can complete a path."""
    from .completion import paths

    given = context.params
    vo = given.get({"typed_source": "from_vo", "typed_target": "to_vo"}.get(parameter.name or "", "vo")) or given.get("vo")
    return paths(typed, vo or "", only_folders=bool(given.get("recursive")) or context.command.name in ("list", "whoami"))


def format_option(*more: str) -> Callable[[Function], Function]:
    """Return the --output-format option. It accepts text, yaml, json, and the formats in `more`."""
    formats = click.Choice(["text", "yaml", "json", *more], case_sensitive=False)
    return click.option("--output-format", "-f", type=formats, default="text", help="Output format. Default: text (a table)")


def env_file_option(text: str) -> Callable[[Function], Function]:
    """Return the --env-file option, with this help."""
    return click.option("--env-file", "env_files", multiple=True, metavar="FILE", shell_complete=complete_file, help=text)


access_token_options = together(
    click.option("--oidc-agent-account", metavar="ACCOUNT", help="Get an access token from oidc-agent. Default: egi"),
    click.option("--oidc-access-token", metavar="TOKEN", help="Log in with this token. Safer: set OIDC_ACCESS_TOKEN"),
    click.option("--mytoken", metavar="TOKEN", help="Get an access token from mytoken. Safer: set FEDCLOUD_MYTOKEN"),
)
folder_options = together(
    click.option("--vo", metavar="VO", help="Use the folder of this VO"),
    click.option("--role", metavar="METHOD/ROLE", help="With --vo: log a job in with its ID token in OIDC_ACCESS_TOKEN"),
    click.option("--locker-token", metavar="TOKEN", help="Use this locker. Safer: set FEDCLOUD_LOCKER_TOKEN"),
    click.option("--vault-token", metavar="TOKEN", help="Use this OpenBao/Vault token. Safer: set FEDCLOUD_VAULT_TOKEN"),
    access_token_options,
)
passphrase_options = together(
    click.option(
        "--passphrase-file",
        metavar="FILE",
        shell_complete=complete_file,
        help="Read the passphrase of the values from this file",
    ),
    click.option("--ask-passphrase", is_flag=True, help="Read the passphrase of the values from a hidden prompt"),
)
decrypt_options = together(
    click.option("--decrypt-key", "-d", metavar="PASSPHRASE", help="Decrypt the values. Safer: --passphrase-file"),
    passphrase_options,
)
dry_run_option = click.option(
    "--dry-run", is_flag=True, help="With --recursive: list what would happen to each secret, and change nothing"
)


def check_dry_run(*, dry_run: bool, recursive: bool) -> None:
    """Refuse --dry-run for a single secret."""
    if dry_run and not recursive:
        raise UsageError("--dry-run works only with --recursive. Nothing was changed")


def passphrase_of(given: str | None, file: str | None, *, ask: bool, is_new: bool = False) -> str | None:
    """Return the passphrase from the command line, a file or a prompt, if there is one. A new one is typed twice."""
    if (given is not None) + (file is not None) + ask > 1:
        raise UsageError("Give only one of a passphrase, --passphrase-file and --ask-passphrase")
    if ask:
        from ..formats.prompts import ask_hidden

        return ask_hidden("Passphrase", twice=is_new)
    if file:
        given = _read_passphrase(file)
        if is_new and re.search("[\0-\b]", given):  # only for a new one, so that what is encrypted with it still opens
            raise ProblemError(
                "The file of --passphrase-file has control characters, as UTF-16 without a byte order mark does. "
                "Save it as UTF-8. Nothing was changed"
            )
    if "" in (given, file):
        raise ProblemError("The passphrase or the name of its file is empty. Nothing was changed")
    return given


def _read_passphrase(file: str) -> str:
    from ..formats.input_files import read_file_or_stdin

    try:
        return decode(read_file_or_stdin(file)).replace("\r\n", "\n").rstrip("\n")
    except (OSError, UnicodeError) as error:  # do not print the name: it may be the passphrase itself
        raise ProblemError(
            f"The file of --passphrase-file cannot be read: {getattr(error, 'strerror', 'It is not text')}"
        ) from None


def connect() -> Service:
    """Return an API client that is closed when the subcommand ends, which revokes its temporary tokens."""
    return click.get_current_context().with_resource(closing(Service(service_url())))


def refuse_locker(folder: Folder, command: str) -> None:
    """Refuse a command that needs several requests if the folder is a locker."""
    if folder.login.is_locker:
        raise UsageError(f"`{command}` does not work in a locker, because it would spend several uses. Use `get` and `put`")
