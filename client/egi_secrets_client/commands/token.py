"""The subcommand `token`, which passes the login on to other tools."""

from __future__ import annotations

import click

from ..base.logins import look_up_login
from ..base.messages import UsageError
from ..formats import output
from ..formats.destination import destination
from ..store.folder import Folder
from .options import connect, folder_options


@click.command()
@folder_options
def token(**options: str | None) -> None:
    """Print the token of your login, as VAULT_TOKEN for other tools.

    Whoever has the token can do all that your login can.
    """
    with destination() as file:
        login = Folder(connect(), options).login
        if login.is_locker:
            raise UsageError("`token` prints a login, and a locker is none. Unset FEDCLOUD_LOCKER_TOKEN")
        if login.cached or (options["vo"] and not login.is_new):  # `Folder` has checked the others
            look_up_login(login)  # another tool would only say "permission denied"
        output.write_lines(file, [login.token])
    login.service.temporary.discard(login.token)
