"""Finds fields that the server refuses or ignores, and fields that would admit everybody or lock operators out.

Source: the jwt and approle auth methods of OpenBao, and its handlers for tuning and rate limits.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from ipaddress import collapse_addresses, ip_network
from typing import Any

from ...module_utils.common.operations import MOUNT
from .field_types import DURATION, INTERVAL
from .fields import APPROLE_ROLE, JWT_CONFIG, JWT_ROLE, LOCKOUT, OLDER_NAMES, ROLE_ID
from .objects import MOUNTED, DeclaredObject, Ident, about, quota_target

LOWEST_RATE = 5  # requests a second; a login and the first requests after it must fit into one second
_OPERATORS_PATHS = ("sys", "identity", MOUNT)  # a run needs these to remove a rate limit; limits also apply to root tokens
# The mounts and auth methods of the service itself.
_SERVICE_PATHS: tuple[str, ...] = ("secrets", "cubbyhole", "teams", "team_keys")
_SERVICE_PATHS += tuple(f"auth/{name}" for name in ("token", "jwt", "approle", "oidc", "vo", "team", "egi_secrets_review"))
_COMMON_CLAIMS = {"aud", "iss"}  # a job chooses its own audience, and all tokens have the same issuer
_KV_OPTIONS = {"version", "leased_passthrough"}
_WITHOUT_ROLES = ("cert", "github", "kerberos", "ldap", "okta", "radius", "userpass")  # they have users or certificates
_WITHOUT_SETTINGS = ("approle", "userpass")
_WITH_LOCKOUT = ("approle", "ldap", "userpass")
_KEY_SOURCES = ("oidc_discovery_url", "jwks_url", "jwks_pairs", "jwt_validation_pubkeys")

Json = Mapping[str, Any]


def problems(objects: list[DeclaredObject], paths_of_runs: Collection[str]) -> Iterator[str]:
    """Return a message for each object that must be refused.

    Args:
        objects: the normalised objects.
        paths_of_runs: the API paths that a run reads or writes.
    """
    types = {each.ident.name: each.content["type"] for each in objects if each.ident.kind == "auth"}
    for each in objects:
        auth_type = types.get(each.ident.name.partition("/")[0], "")
        yield from (about(each.ident, problem) for problem in _of_object(each, auth_type, paths_of_runs))
    quotas = (each for each in objects if each.ident.kind == "quota")
    for first, second in _sharing((each.ident, quota_target(each.content)) for each in quotas):
        yield about(second, f"it has the same path and role as {first}, but the server allows one limit. Remove one.")
    with_id = (each for each in objects if each.ident.kind == "role" and ROLE_ID in each.secrets)
    for first, second in _sharing((each.ident, (each.ident.auth, each.secrets[ROLE_ID])) for each in with_id):
        yield about(second, f"it has the same {ROLE_ID} as {first}. Change one of them.")


def _of_object(item: DeclaredObject, auth_type: str, paths_of_runs: Collection[str]) -> Iterator[str]:
    kind, content = item.ident.kind, item.content
    if kind in ("role", "quota") and item.ident.name.endswith(("-", ".")):
        yield "the server refuses a name that ends in a dash or a dot. Rename it."
    if kind in MOUNTED:
        yield from _of_mount(kind, content)
    elif kind == "quota":
        yield from _of_quota(content, paths_of_runs)
    elif kind == "role" and auth_type in _WITHOUT_ROLES:
        yield f"an auth method of the type {auth_type} has no roles. Remove this one. See docs/declarations.md."
    elif kind == "config" and auth_type in _WITHOUT_SETTINGS:
        yield f"an auth method of the type {auth_type} has no settings. Remove them."
    elif item.fields is JWT_CONFIG:
        yield from _of_jwt_config({**content, **item.secrets})
    elif kind == "role":
        yield from of_token({OLDER_NAMES.get(name, name): value for name, value in content.items()})
        yield from _of_jwt_role(content) if item.fields is JWT_ROLE else ()
        yield from _of_approle(content) if item.fields is APPROLE_ROLE else ()


def _of_mount(kind: str, content: Json) -> Iterator[str]:
    tune = content["tune"]
    yield from _longer(tune, "default_lease_ttl", "max_lease_ttl")
    if LOCKOUT in tune and (kind == "mount" or content["type"] not in _WITH_LOCKOUT):
        yield f"only auth methods of the types {', '.join(_WITH_LOCKOUT)} have {LOCKOUT}. Remove it."
    if "token_type" in tune and kind == "mount":
        yield "only auth methods have token_type. Remove it."
    if content["type"] == "kv":
        yield from _of_kv(content["options"])


def _of_kv(options: Json) -> Iterator[str]:
    if options.get("version", "1") not in ("1", "2"):
        yield f"its version is {options['version']!r}. Write 1 or 2."
    for name in sorted(options.keys() - _KV_OPTIONS):
        yield (
            f"the server ignores the option {name}. Remove it. For KV version 2, declare max_versions, cas_required and "
            "delete_version_after in the mount's objects: {config: {...}}. See docs/engines.md."
        )


def _of_quota(settings: Json, paths_of_runs: Collection[str]) -> Iterator[str]:
    path, role = quota_target(settings)
    if not path:
        yield "it has no path, so it would also limit operators. Set the path to limit."
    elif path.partition("/")[0] in _OPERATORS_PATHS:
        yield f"its path {path} would limit operators, even with a root token. Limit a mount or an auth method instead."
    elif role and (not path.startswith("auth/") or path.removeprefix("auth/").endswith("/login")):
        yield f"a limit with a role needs the path of an auth method, such as auth/jwt/, but has {path}. Correct the path."
    interval: Any = INTERVAL.key(settings.get("interval", 0))
    if settings.get("rate", 0) < LOWEST_RATE * interval and _limits_the_service(path, paths_of_runs):
        yield (
            f"it has the rate {settings.get('rate')} in {interval} s, but the service or its operators need {LOWEST_RATE} "
            f"requests a second at {path}. Set the rate to {LOWEST_RATE * interval} or more, or limit another path."
        )
    elif settings.get("rate", 0) < 1:
        yield "its rate is missing or less than 1. Set it to the number of requests in each interval."


def _limits_the_service(path: str, paths_of_runs: Collection[str]) -> bool:
    """A limit applies to a whole mount, to one path, or with a final * to all paths that begin with it."""
    start = path.removesuffix("*") if path.endswith("*") else f"{path}/"
    inside = any(start.startswith(f"{each}/") for each in _SERVICE_PATHS)
    return inside or any(f"{each}/".startswith(start) for each in (*_SERVICE_PATHS, *paths_of_runs))


def of_token(role: Json) -> Iterator[str]:
    """Return a message for each combination of a login's token settings that the server refuses."""
    yield from _longer(role, "token_ttl", "token_max_ttl")
    if role.get("token_type") == "batch" and (_seconds(role, "token_period") or role.get("token_num_uses")):
        yield "batch tokens can have neither token_period nor token_num_uses. Remove these, or token_type."
    if role.get("token_strictly_bind_ip") and role.get("token_bound_cidrs"):
        yield "token_strictly_bind_ip excludes token_bound_cidrs. Remove one of them."


def _of_jwt_role(role: Json) -> Iterator[str]:
    if not role.get("user_claim"):
        yield "user_claim is missing. Set it to the claim that names who logs in, such as sub."
    if role.get("role_type", "oidc") == "oidc":
        if not role.get("allowed_redirect_uris"):
            yield "a role of the type oidc needs allowed_redirect_uris. Add them, or set role_type to jwt."
    elif not _limits_logins(role):
        yield (
            "it would accept every token of the issuer, because a job can choose its audience. Add bound_claims, such as "
            "{project_id: '22'}, or bound_subject."
        )
    for claim, bound in role.get("bound_claims", {}).items():
        listed = bound if isinstance(bound, list) else [bound]
        if any(set(str(each)) == {"*"} for each in listed):
            yield f"it binds {claim} to '*', which every token matches. Write the required value."
        elif role.get("bound_claims_type") == "glob" and not all(isinstance(each, str) for each in listed):
            yield f"bound_claims has {claim}: {bound!r}, but bound_claims_type glob matches only texts. Put it in quotes."
    targets = ["role", *role.get("claim_mappings", {}).values()]
    if len(set(targets)) < len(targets):
        yield "claim_mappings uses a metadata key twice, or the reserved key `role`. Use another key."
    if others := set(role.get("oauth2_metadata", ())) - {"access_token", "id_token", "refresh_token"}:
        yield f"oauth2_metadata contains {min(others)!r}. Write access_token, id_token or refresh_token."


def _limits_logins(role: Json) -> bool:
    claims = {claim.removeprefix("/") for claim in role.get("bound_claims", {})}  # /aud is a JSON pointer to aud
    return bool(claims - _COMMON_CLAIMS or role.get("bound_subject")) or _limits_addresses(role, "token_bound_cidrs")


def _limits_addresses(role: Json, field: str) -> bool:
    """Return whether a field has addresses, and covers neither all of IPv4 nor all of IPv6."""
    networks: list[Any] = [ip_network(each, strict=False) for each in role.get(field, ())]
    merged = (collapse_addresses(each for each in networks if each.version == version) for version in (4, 6))
    return bool(networks) and all(each.prefixlen for family in merged for each in family)


def _of_approle(role: Json) -> Iterator[str]:
    limited = any(_limits_addresses(role, field) for field in ("secret_id_bound_cidrs", "token_bound_cidrs"))
    if not (role.get("bind_secret_id", True) or limited):
        yield "without bind_secret_id, its role ID alone would log in from every address. Limit secret_id_bound_cidrs."


def _of_jwt_config(settings: Json) -> Iterator[str]:
    sources = [name for name in _KEY_SOURCES if settings.get(name)]
    if sources[1:] or not (sources or settings.get("provider_config")):
        yield f"it has {len(sources)} sources of keys. Set exactly one of: {', '.join(_KEY_SOURCES)}."
    elif settings.get("oidc_client_id") and sources != ["oidc_discovery_url"]:
        yield "oidc_client_id needs oidc_discovery_url. Set it, or remove the client."
    if ".well-known/openid-configuration" in settings.get("oidc_discovery_url", ""):
        yield "oidc_discovery_url must be the issuer's URL. Remove /.well-known/openid-configuration."


def _longer(settings: Json, name: str, limit: str) -> Iterator[str]:
    if 0 < _seconds(settings, limit) < _seconds(settings, name):
        yield f"{name} is {settings[name]}, which is longer than {limit} ({settings[limit]}). Correct one of them."


def _seconds(settings: Json, name: str) -> Any:  # noqa: ANN401
    return DURATION.key(settings.get(name, 0))


def _sharing(objects: Iterable[tuple[Ident, object]]) -> Iterator[tuple[Ident, Ident]]:
    """Yield each pair of objects that have the same value."""
    owners: dict[object, Ident] = {}
    for ident, value in objects:
        if (owner := owners.setdefault(value, ident)) != ident:
            yield owner, ident
