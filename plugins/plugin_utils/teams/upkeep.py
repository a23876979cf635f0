"""Creates the keys of teams, revokes the tokens of former members, and finds approval bypasses on the server."""

from collections.abc import Sequence

from ...module_utils.errors import ReconcileError
from ..api.server import Server
from ..api.transport import Secret
from ..reconcile import guards, owed
from ..users import blocks
from . import bypass, objects
from .declaration import Team


def bypasses(server: Server, teams: Sequence[Team]) -> list[str]:
    """Return a message for each policy on the server that can bypass an approval."""
    if not objects.approved_paths(teams):
        return []
    policies = (server.request("LIST", "sys/policies/detailed/acl") or {})["data"]["key_info"]
    return bypass.in_policies(teams, {name: str(policy.get("policy") or "") for name, policy in policies.items()})


def create_keys(server: Server, teams: Sequence[Team], backup: owed.Backup, *, dry_run: bool) -> list[str]:
    """Create the declared keys that do not exist, and return their names. No key is ever deleted.

    Args:
        server: the API, with the login of a configurator.
        teams: the declared teams.
        backup: is recorded as owed before a key is created.
        dry_run: only return the names.

    Raises:
        ReconcileError: a key has another type, or can be exported.
    """
    wanted, role = objects.key_types(teams), f"auth/approle/role/{objects.KEYS_ROLE}"
    if not wanted:
        return []
    login = {"role_id": (server.read(f"{role}/role-id") or {})["role_id"]}
    login["secret_id"] = server.write(f"{role}/secret-id", {})["data"]["secret_id"]
    token = Secret(server.write("auth/approle/login", login)["auth"]["client_token"])
    missing = []
    for name, kind in wanted.items():
        path = f"{objects.KEYS}/keys/{name}"
        key = (server.request("GET", path, token=token, missing_ok=True) or {}).get("data")
        if not key:
            missing.append(name)
            if not dry_run:
                backup.record(server)
                server.request("POST", path, {"type": kind}, token=token)
        elif key["type"] != kind:
            raise ReconcileError(f"The key {name} exists with the type {key['type']}, not {kind}. Declare another name.")
        elif key["exportable"] or key["allow_plaintext_backup"] or key.get("imported_key"):
            raise ReconcileError(
                f"The key {name} can be exported or was imported, so a copy may exist. Declare a new key in its place."
            )
    return missing


def lacking_key(name: str) -> str:
    """Return the message about a declared key that a restored backup does not have."""
    return guards.key_after_restore(f"key:{objects.KEYS}/keys/{name}")


def revoke_former_members(server: Server, teams: Sequence[Team], *, check_mode: bool) -> list[str]:
    """Revoke the tokens of people who have left all teams, and return a message for each of them."""
    former = _former_members(server, teams)
    for entity in () if check_mode else former:
        server.delete(f"identity/entity/id/{entity}")  # this permanently invalidates its tokens
    return [
        f"{subject} is in no team any more, and their tokens {'would be' if check_mode else 'were'} revoked. For the "
        f"secrets to rotate, run egi.secrets.operate.ask_audit -e rotate=true -e path=teams -e person={subject}"
        for subject in former.values()
    ]


def _former_members(server: Server, teams: Sequence[Team]) -> dict[str, str]:
    """Return entity id → subject of the users who have used the teams' auth method, and are in no team now."""
    methods = {accessor: each for accessor, each in blocks.logins(server).items() if each.path == objects.AUTH}
    current = {each.key(subject) for each in methods.values() for subject in objects.members(teams).values()}
    return {
        key: aliases[0]["name"]
        for key, entity in blocks.all_entities(server).items()
        # Skip the entity that keeps a user blocked, which has an alias for every auth method and must not be deleted.
        if len(aliases := entity.get("aliases") or []) == 1
        and (method := methods.get(aliases[0]["mount_accessor"]))
        and method.key(aliases[0]["name"]) not in current
        and not entity["name"].startswith(blocks.PREFIX)
    }
