"""Defines the `fedcloud secret` command group and its usage errors. Register new subcommands in `secret`."""

from __future__ import annotations

import click

from . import lockers, login, read, run, undo, usage, write

secret = click.Group(
    "secret",
    [
        *(login.login, login.logout, lockers.locker),
        *(read.get, read.list_, run.run, usage.usage),
        *(write.put, write.patch, write.delete, write.copy, undo.undo),
    ],
    help="Store and read secrets in the secret management service.",
    no_args_is_help=False,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 120},
)


def explain(error: click.UsageError) -> str:
    """Return a safe message for a usage error. Most of click's own messages echo an argument, which may be a secret."""
    if isinstance(error, (click.MissingParameter, click.BadOptionUsage)):  # safe: these contain no user input
        problem = error.format_message().rstrip(".")
    elif isinstance(error, click.NoSuchOption):
        similar = f" Did you mean {' or '.join(error.possibilities)}?" if error.possibilities else ""
        problem = f"No such option.{similar} Write -- before an argument that begins with a dash"
    elif isinstance(error, click.BadParameter) and error.param:
        kind = error.param.type
        wanted = f"one of {', '.join(kind.choices)}" if isinstance(kind, click.Choice) else f"a valid {kind.name}"
        problem = f"{error.param.opts[0]} must be {wanted}"
    elif error.ctx and isinstance(error.ctx.command, click.Group):
        problem = f"Unknown or missing command. Use one of: {', '.join(sorted(error.ctx.command.commands))}"
    else:
        problem = "Too many arguments"
    return f"{problem}. Run: {error.ctx.command_path} --help" if error.ctx else problem
