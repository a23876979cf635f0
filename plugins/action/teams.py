"""Create the keys of teams, revoke former members' tokens, and refuse approval bypasses."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    GnupgOptions,
    LoginOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle, root_token
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import owed
from ansible_collections.egi.secrets.plugins.plugin_utils.teams import declaration, upkeep

_KEY_CREATION_TIMEOUT = 90.0  # seconds; RSA key generation takes an unpredictable time, often more than 5 s


class Options(ClusterOptions, LoginOptions, GnupgOptions):
    teams: object  # The variable `team_secrets_teams`. `declaration.read` validates it.
    bundle: str = ""  # An unseal bundle whose root token is used instead of the operator's login.
    # The result `waits` of `configure`. The teams' mounts and policies may then be missing, or be the old ones.
    only_revoke: bool = False
    after_restore: bool = False  # Create no key, and return `problems` about missing ones.


class ActionModule(Operation[Options]):
    """Runs after `configure`, which writes the teams' mounts, auth methods and policies.

    It revokes the tokens of people who have left all teams, and creates the declared keys. After that, it fails if a policy
    can bypass an approval. A task that fails also returns `owed_backup`.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        teams, backup = declaration.read(options.teams), owed.Backup()
        applied = [] if options.only_revoke else teams
        leader, _ = active_node(options.connect())
        if not self.check_mode:
            leader = Api(leader.node, leader.ca_file, max(leader.timeout, _KEY_CREATION_TIMEOUT))
        try:
            with _login(options, leader) as server:
                revoked = upkeep.revoke_former_members(server, teams, check_mode=self.check_mode)
                missing = (
                    [] if self.check_mode else upkeep.create_keys(server, applied, backup, dry_run=options.after_restore)
                )
                bypasses = upkeep.bypasses(server, applied)
        except SecretsError as error:
            return {"failed": True, "msg": str(error), "owed_backup": backup.stamp}
        created, lacking = ([], missing) if options.after_restore else (missing, [])
        messages = [*(f"The key {name} was created." for name in created), *backup.warnings, *revoked]
        if messages:
            terminal.say("\n".join(messages))
        return {
            "changed": bool(messages),
            "messages": messages,
            "created": created,
            "problems": list(map(upkeep.lacking_key, lacking)),
            "owed_backup": backup.stamp,
            "bypasses": bypasses,
            **({"failed": True, "msg": "\n".join(bypasses)} if bypasses else {}),
        }


@contextmanager
def _login(options: Options, leader: Api) -> Iterator[Server]:
    """Log in with the root token in the option `bundle`, or else as an operator."""
    if not options.bundle:
        with session.as_operator(options.login, leader) as server:
            yield server
        return
    with (
        Server(leader.node, leader.ca_file, leader.timeout, 1) as server,
        root_token.logged_in(server, bundle.parse(options.bundle, "that the nodes have"), options.gnupg_homes),
    ):
        yield server
