"""Finds the part of a role's change that only removes users or clients. Pure functions."""

import json
import re
from collections.abc import Callable, Mapping
from dataclasses import replace
from ipaddress import ip_network
from typing import Any

from cryptography.hazmat.primitives.serialization import Encoding

from .engines import certificates
from .fields import OLDER_NAMES
from .operator_clients import listed
from .plan import Step, as_stored, field_changes

_ADDRESSES = ("token_bound_cidrs", "secret_id_bound_cidrs")
_NO_ADDRESS = "0.0.0.0/32"
# Lists of which a login must match one entry. If one of the first kind is empty, it admits everybody.
_OPTIONAL = (*(name for name in certificates.LIMITS if name != "required_extensions"), "bound_subject", *_ADDRESSES)
_REQUIRED = ("bound_audiences", "bound_service_account_names", "bound_service_account_namespaces")
FIELDS = frozenset((*_OPTIONAL, "bound_claims", "certificate"))  # whoever a change of these removes is removed at once

Json = Mapping[str, Any]


def narrowed(step: Step, live: Json) -> Step | None:
    """Return the step after which a role admits only those whom it admits both now and as declared, and is otherwise as now.

    That is `step` itself if it changes nothing else, a removal if nobody remains, and None if nobody is removed.
    """
    if not step.declared:
        return None
    new = {OLDER_NAMES.get(name, name): value for name, value in step.after.items()}
    changed = new.keys() & live.keys() & {*_OPTIONAL, *_REQUIRED, "certificate"}
    limits = {name: _common(name, live[name], new[name]) for name in changed}
    if "bound_claims" in live and {"bound_claims", "bound_claims_type"} & new.keys():
        limits |= _common_claims(live, {**live, **new})
    if None in limits.values():
        return Step("remove", step.ident, None, live)
    stored = as_stored(step.declared, live)
    before, after = field_changes(replace(stored, content=limits), live)
    if not after:
        return None
    if after.keys() == step.after.keys() and not field_changes(replace(stored, content=step.after), {**live, **after})[1]:
        return step
    return Step("update", step.ident, replace(stored, content={**stored.content, **after}), before, after)


def _common(name: str, old: Any, new: Any) -> Any:  # noqa: ANN401
    """Return the value of a field that admits whom both values admit, or None if that is nobody."""
    if not (old and new):
        return old or (new if name in _OPTIONAL else [])
    if name in _ADDRESSES:  # deleting an AppRole would also delete its role ID and its secret IDs
        return _overlap(listed(old), listed(new), _is_in_network) or [_NO_ADDRESS]
    if name == "certificate":
        had, has = (certificates.parse({name: each}) for each in (old, new))
        kept = [each.public_bytes(Encoding.PEM).decode() for each in had if each in has]
        return old if len(kept) == len(had) else "".join(kept) or None
    if name == "bound_subject":
        return old if old == new else None
    return _overlap(listed(old), listed(new), _is_same if name == "bound_audiences" else _matches) or None


def _common_claims(*roles: Json) -> dict[str, Any]:
    """Return `bound_claims` and their type for the tokens that two roles both accept. Without any, the claims are None."""
    types = {role.get("bound_claims_type") or "string" for role in roles}
    old, new = (_accepted_values(role, mixed=len(types) > 1) for role in roles)
    is_within = _matches if "glob" in types else _is_same
    claims = old | new | {claim: _overlap(old[claim], new[claim], is_within) for claim in old.keys() & new.keys()}
    same: dict[str, Any] = {}
    for role, values in ((roles[1], new), (roles[0], old)):  # a single value stays single, so that it compares as equal
        same |= {claim: role["bound_claims"][claim] for claim in values if _is_same(claims[claim], values[claim])}
    kind = types.pop() if len(types) == 1 else "glob" if "*" in str(list(claims.values())) else "string"
    return {"bound_claims": claims | same if all(claims.values()) else None, "bound_claims_type": kind}


def _accepted_values(role: Json, *, mixed: bool) -> dict[str, list[Any]]:
    """Return the values of each claim. If the type changes, a literal * is left out, because it could become a wildcard."""
    claims = {claim: each if isinstance(each, list) else [each] for claim, each in (role["bound_claims"] or {}).items()}
    if mixed and role.get("bound_claims_type") != "glob":
        return {claim: [value for value in values if "*" not in str(value)] for claim, values in claims.items()}
    return claims


def _overlap(old: list[Any], new: list[Any], is_within: Callable[[Any, Any], bool]) -> list[Any]:
    """Return the entries of each list that an entry of the other one covers."""
    kept = [entry for entry in old if any(is_within(entry, other) for other in new)]
    narrower = (entry for entry in new if any(is_within(entry, other) for other in old))
    return kept + [entry for entry in narrower if not any(is_within(entry, other) for other in kept)]


def _is_same(value: object, other: object) -> bool:
    return json.dumps(value) == json.dumps(other)  # the server matches neither true with 1 nor 22 with "22"


def _matches(value: object, pattern: object) -> bool:
    """Return whether a pattern covers a value or a narrower pattern. The server's only wildcard is *."""
    if not (isinstance(value, str) and isinstance(pattern, str)):
        return _is_same(value, pattern)
    return bool(re.fullmatch(".*".join(map(re.escape, pattern.split("*"))), value, re.DOTALL))


def _is_in_network(inner: str, outer: str) -> bool:
    small, large = ip_network(inner, strict=False), ip_network(outer, strict=False)
    return small.network_address in large and small.broadcast_address in large
