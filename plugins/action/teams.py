"""Validate the teams, create their keys, revoke former members' tokens, and find approval bypasses."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from string import Template
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError, SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    GnupgOptions,
    LoginOptions,
    ProductOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle, root_token
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import guards, owed
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.policies import read_template
from ansible_collections.egi.secrets.plugins.plugin_utils.teams import bypass, declaration, objects, upkeep

_KEY_CREATION_TIMEOUT = 90.0  # seconds; RSA key generation takes an unpredictable time, often more than 5 s


class Options(ClusterOptions, LoginOptions, ProductOptions, GnupgOptions):
    bundle: str = ""  # An unseal bundle whose root token is used instead of the operator's login.
    teams: object  # The variable `team_secrets_teams`.
    version: str = ""  # The variable `vault_version`. Empty for the default.
    # Look for people who have left all teams. This lists all entities, which is slow on a large cluster.
    former_members: bool = True
    # The result `waits` of `configure`. The teams' mounts and policies may then be missing, or be the old ones.
    only_revoke: bool = False
    after_restore: bool = False  # Create no key, and return `problems` about missing ones.
    # Only validate `teams`, `policies`, `roles` and `objects`. This needs no server and no login.
    validate_only: bool = False
    policies: list[dict[str, Any]] = []  # The other declared policies: name, file, variables.
    policy_dir: PathStr = ""  # Directory of their files.
    roles: list[dict[str, Any]] = []  # The other declared roles: auth, name, settings.
    objects: dict[str, Any] = {}  # The key `objects` of each auth method by its path.


class ActionModule(Operation[Options]):
    """Validate the teams, create their keys, and find policies that bypass an approval.

    `configure` first writes the teams' mounts, auth methods and policies. It creates the declared keys, except in check
    mode. It revokes the tokens of people who have left all teams.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        backup = owed.Backup()
        try:
            return self._configure(options, backup) | {"owed_backup": backup.stamp}
        except DeclarationError as error:
            raise DeclarationError(f"{error} {guards.IF_URGENT}") from None
        except SecretsError as error:
            if not backup.stamp:
                raise
            return {"failed": True, "msg": str(error), "owed_backup": backup.stamp}

    def _configure(self, options: Options, backup: owed.Backup) -> dict[str, Any]:
        teams = declaration.read(options.teams)
        declaration.refuse_server_without_approvals(teams, options.product, options.version)
        result = {
            "changed": False,
            "open_folders": objects.open_folders(teams),
            "rights": objects.policies_by_subject(teams),
        }
        if options.validate_only:
            self._validate(teams, options)
            return result
        leader, _ = active_node(options.connect())
        if not self.check_mode:
            leader = Api(leader.node, leader.ca_file, max(leader.timeout, _KEY_CREATION_TIMEOUT))
        applied = [] if options.only_revoke else teams
        with _login(options, leader) as server:
            former = upkeep.former_members(server, teams) if options.former_members else {}
            for entity in () if self.check_mode else former:
                server.delete(f"identity/entity/id/{entity}")  # this permanently invalidates its tokens
            missing = [] if self.check_mode else upkeep.create_keys(server, applied, backup, dry_run=options.after_restore)
            bypasses = bypass.in_policies(teams, upkeep.policy_texts(server)) if objects.approved_paths(applied) else []
        created = [] if options.after_restore else missing
        result["problems"] = [guards.key_after_restore(f"key:{objects.KEYS}/keys/{name}") for name in missing if not created]
        messages = [f"The key {name} was created." for name in created] + backup.warnings
        messages += [
            f"{subject} is in no team any more, and their tokens {'would be' if self.check_mode else 'were'} revoked. For "
            f"the secrets to rotate, run egi.secrets.operate.ask_audit -e rotate=true -e path=teams -e person={subject}"
            for subject in former.values()
        ]
        return result | {"changed": bool(messages), "messages": messages, "created": created, "bypasses": bypasses}

    def _validate(self, teams: list[declaration.Team], options: Options) -> None:
        texts = {}
        for policy in options.policies:
            template = read_template(Path(options.policy_dir), policy["name"], policy["file"])
            texts[policy["name"]] = Template(template).safe_substitute(policy.get("variables") or {})
        problems = [*bypass.in_policies(teams, texts), *bypass.in_roles(teams, options.roles)]
        problems += bypass.in_certificates(teams, options.objects)
        groups = self.variables["groups"]
        problems += [
            f"{host} runs the service or stores its backups. Its root password must not be in the service, because it helps "
            f"to open these backups. Remove it from the hosts of {team.name}."
            for team in teams
            for host in team.hosts
            if host in (*groups["vault"], *groups.get("backup", ()))
        ]
        if problems:
            raise DeclarationError("\n".join([*problems, "See docs/teams.md. Nothing was changed."]))
        for host in sorted({host for team in teams for host in team.hosts} - set(groups.get("team_hosts", ()))):
            self.warn(f"{host} is a host of a team, but not in the group team_hosts. Nothing is installed there.")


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
