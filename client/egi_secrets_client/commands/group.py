"""Defines the `fedcloud secret` command group and its usage errors. Register new subcommands in `MODULES`."""

from __future__ import annotations

from importlib import import_module

import click

# Each module of this package, with its subcommands.
MODULES = {
    "login": ("login", "logout"),
    "whoami": ("whoami",),
    "token": ("token",),
    "lockers": ("locker",),
    "read": ("get", "list"),
    "diff": ("diff",),
    "run": ("run",),
    "usage": ("usage",),
    "write": ("put", "patch", "delete", "copy"),
    "undo": ("undo",),
}


def secret_group(subcommand: str = "") -> click.Group:
    """Return the command group. For a known `subcommand`, import only its module, so that the command starts faster."""
    group = click.Group(
        "secret",
        help="Store and read secrets in the secret management service.\n\n"
        "The exit code is 2 for a wrong command line, and 1 for other errors, except in `diff` and `run`.",
        no_args_is_help=False,
        context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 120},
    )
    for module in [module for module, names in MODULES.items() if subcommand in names] or MODULES:
        for command in vars(import_module(f".{module}", __package__)).values():
            if isinstance(command, click.Command) and command.name in MODULES[module]:
                group.add_command(command)
    return group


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
