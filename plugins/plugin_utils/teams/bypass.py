"""Finds policies and roles that bypass an approval.

The server uses only the most specific rule for a path, and of two rules with the same path it may keep the control group of
only one. So any other rule that matches a protected path is reported as a bypass, whatever its capabilities.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from . import objects
from .declaration import Team

# Matches the path of a policy rule in HCL or JSON: a quoted string before a block, possibly with comments in between.
_RULE = re.compile(r'"((?:[^"\\\n]|\\.)*)"(?=(?:[\s:=\[]|(?:#|//).*\n|(?>/\*[\s\S]*?\*/))*\{)')
_TEMPLATE_OR_ESCAPE_RE = re.compile(r"\{\{|\$\{|\\")  # a template or an escape: the rest of the path could match anything


def in_policies(teams: Sequence[Team], texts: Mapping[str, str]) -> list[str]:
    """Return a message for each policy, other than the teams' own, that covers a path that needs an approval.

    Args:
        teams: the declared teams.
        texts: name → text of the policies.
    """
    own, guarded = {each.name for each in objects.policies(teams)}, objects.approved_paths(teams)
    problems = []
    for name in sorted(texts.keys() - own):
        hits = ((rule, path) for rule in _RULE.findall(texts[name]) for path in guarded if reaches(rule, path))
        if hit := next(hits, None):
            problems.append(
                f'The policy {name} can bypass an approval: its rule "{hit[0]}" reaches {hit[1]}. Remove that rule.'
            )
    return problems


def in_roles(teams: Sequence[Team], roles: Iterable[Mapping[str, Any]]) -> Iterator[str]:
    """Yield a message for each role of `vault_config_roles` with which a member could approve their own request."""
    guarded = {each.name for each in objects.policies(teams) if each.needs_approval}
    for role in roles:
        name, settings = f"{role.get('auth')}/{role.get('name')}", role.get("settings") or {}
        listed = [settings.get(key) or [] for key in ("token_policies", "policies")]
        given = {str(each).strip().lower() for one in listed for each in (one.split(",") if isinstance(one, str) else one)}
        if role.get("auth") == objects.AUTH:
            yield f"The role {name} would be a second login for members of teams. Use another auth method."
        elif given & guarded:
            yield (
                f"The role {name} has the policy {min(given & guarded)}. A member could request a secret with this role, "
                "and approve it with a personal login. Remove the policy from the role."
            )


def in_certificates(teams: Sequence[Team], methods: Mapping[str, Any]) -> Iterator[str]:
    """Do the same as `in_roles` for logins with a certificate. `methods` has the key `objects` of each auth method."""
    for path, inner in methods.items():
        logins = inner.items() if isinstance(inner, Mapping) else ()  # the operation `configure` reports other forms
        roles = [{"auth": path, "name": name, "settings": each} for name, each in logins if isinstance(each, Mapping)]
        yield from in_roles(teams, roles)


def reaches(rule: str, path: str) -> bool:
    """Return whether a policy rule matches `path`. If `path` ends in a slash, a match anywhere in that folder counts."""
    literal, *unknown = _TEMPLATE_OR_ESCAPE_RE.split(rule.lstrip("/"), maxsplit=1)
    is_prefix = bool(unknown) or literal.endswith("*")
    parts, wanted = literal.removesuffix("*").split("/"), path.split("/")
    for number, part in enumerate(parts):
        if number == len(wanted):
            return False
        if number == len(wanted) - 1 and not wanted[number]:  # the rule matches something inside the folder
            return True
        if is_prefix and number == len(parts) - 1:
            return part == "+" or wanted[number].startswith(part)
        if part not in ("+", wanted[number]):
            return False
    return len(parts) == len(wanted)
