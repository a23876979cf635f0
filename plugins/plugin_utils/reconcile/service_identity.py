"""AppRole credentials of a service: the id of its role, and a secret id for each host that runs it.

Each host stores the accessor beside its secret id. Accessors are not secret. They show without a login whether a host's
secret id is still valid, and which secret ids no host has, for example after an interrupted run or a reinstallation.

Source of the API: https://openbao.org/api-docs/auth/approle/
"""

from collections.abc import Mapping
from dataclasses import dataclass

from ...module_utils.errors import ReconcileError
from ..api.server import Server
from ..api.transport import Secret


@dataclass(frozen=True)
class Identity:
    """Credentials of one host.

    Attributes:
        secret_id: secret id, used with the id of the role.
        accessor: accessor of the secret id.
    """

    secret_id: Secret
    accessor: str


@dataclass(frozen=True)
class Identities:
    """Result of `issue`.

    Attributes:
        role_id: id of the AppRole.
        issued: new credentials, by host.
        missing: hosts without a valid secret id, also in check mode.
        revoked: accessors of revoked secret ids that no host had.
    """

    role_id: str
    issued: Mapping[str, Identity]
    missing: tuple[str, ...]
    revoked: tuple[str, ...]


def issue(server: Server, service: str, held: Mapping[str, str], *, complete: bool, check_mode: bool) -> Identities:
    """Create a secret id for each host without a valid one, and revoke those that no host has.

    Args:
        server: the API, with the login of a configurator.
        service: name of the AppRole.
        held: host → accessor of its secret id; empty: none.
        complete: whether `held` has all hosts of the service. Otherwise nothing is revoked.
        check_mode: change nothing.

    Raises:
        ReconcileError: there is no such AppRole.
    """
    role = f"auth/approle/role/{service}"
    found = server.read(f"{role}/role-id")
    if found is None:
        raise ReconcileError(
            f"The cluster has no AppRole {service}. Declare it in vault_config_services, or the host in its team. Then run "
            "egi.secrets.site without --limit."
        )
    valid_accessors = set(server.names(f"{role}/secret-id"))
    missing = tuple(host for host, accessor in held.items() if accessor not in valid_accessors)
    unused = tuple(sorted(valid_accessors - set(held.values()))) if complete else ()
    issued: dict[str, Identity] = {}
    if not check_mode:
        for accessor in unused:
            server.write(f"{role}/secret-id-accessor/destroy", {"secret_id_accessor": accessor})
        for host in missing:
            created = server.write(f"{role}/secret-id", {})["data"]
            issued[host] = Identity(Secret(str(created["secret_id"])), str(created["secret_id_accessor"]))
    return Identities(str(found["role_id"]), issued, missing, unused)
