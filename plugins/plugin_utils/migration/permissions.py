"""Compares the permissions of the old policies and roles with the declared ones. Pure functions.

It compares paths and capabilities, not limits on parameters, and not the priority among rules that overlap.
"""

import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..reconcile import budgets
from ..reconcile.older_folders import SHARED
from .target import Facts, Target

Rules = dict[str, set[str]]  # path → capabilities

SUBJECT = "<subject>"
_ALIAS_TEMPLATE_RE = re.compile(r"\{\{\s*identity\.entity\.aliases\.[^.}]+\.name\s*\}\}")
_STRING_OR_COMMENT_RE = re.compile(r'("(?:\\.|[^"\\])*")|(?:#|//)[^\n]*|/\*.*?\*/', re.DOTALL)
_RULE = re.compile(r'\bpath"?\s+"/?([^"]*)"\s*=?\s*\{')
_CAPABILITIES = re.compile(r'\bcapabilities"?\s*=\s*\[([^\]]*)\]')
_LEGACY_LEVEL_RE = re.compile(r'\bpolicy"?\s*=\s*"(\w+)"')  # the older way to write capabilities
_WRITE_CAPABILITIES = {"create", "read", "update", "delete", "list"}
_CAPABILITIES_BY_LEVEL = {"read": {"read", "list"}, "write": _WRITE_CAPABILITIES, "sudo": {*_WRITE_CAPABILITIES, "sudo"}}
# Paths in the policy `default` of a new server.
_BUILT_IN_PATHS = re.compile(r"auth/token/\w+-self|cubbyhole/|sys/|identity/(entity|oidc)/|agent-registry/")
_OPERATOR_POLICIES = ("policy:operator", "policy:configurator")


def as_hcl(policy: str) -> str:
    """Return a policy as HCL. The server also accepts JSON, but JSON cannot be concatenated with HCL."""
    if not policy.lstrip().startswith("{"):
        return policy

    def block(content: Mapping[str, Any]) -> str:
        fields = (f"{json.dumps(k)} = {block(v) if isinstance(v, dict) else json.dumps(v)}" for k, v in content.items())
        return "{\n" + "\n".join(fields) + "\n}"

    paths = json.loads(policy).get("path") or {}
    return "\n".join(
        f"path {json.dumps(path)} {block(each)}"
        for part in (paths if isinstance(paths, list) else [paths])
        for path, rules in part.items()
        for each in (rules if isinstance(rules, list) else [rules])
    )


def rules(*policies: str) -> Rules:
    """Return the combined rules of several policies."""
    found: Rules = {}
    for policy in policies:
        _, *parts = _RULE.split(_STRING_OR_COMMENT_RE.sub(lambda each: each[1] or "", as_hcl(policy)))
        for path, body in zip(parts[::2], parts[1::2], strict=True):
            allowed = found.setdefault(_ALIAS_TEMPLATE_RE.sub(SUBJECT, path), set())
            allowed.update(re.findall(r"\w+", " ".join(_CAPABILITIES.findall(body))))
            allowed.update(*(_CAPABILITIES_BY_LEVEL.get(level, {"deny"}) for level in _LEGACY_LEVEL_RE.findall(body)))
    return {path: allowed for path, allowed in found.items() if "deny" not in allowed}


def only_in_vault(policy: str) -> list[str]:
    """Return the capabilities and keys of a policy that HashiCorp Vault has, and that OpenBao refuses."""
    text = _STRING_OR_COMMENT_RE.sub(lambda each: each[1] or "", as_hcl(policy))
    capabilities = set(re.findall(r"\w+", " ".join(_CAPABILITIES.findall(text))))
    return sorted({*(capabilities & {"subscribe", "recover"}), *re.findall(r'\b(subscribe_event_types)"?\s*=', text)})


def added_to_default(facts: Facts) -> Rules:
    """Return the rules that the old operators have added to the policy `default`."""
    return {
        path: allowed
        for path, allowed in rules(facts["policies"].get("default", "")).items()
        if not _BUILT_IN_PATHS.match(path)
    }


def comparison(facts: Facts, target: Target) -> Iterator[str]:
    """Yield the permissions of each old policy and role, before and after legacy access is closed."""
    declared = _declared(target)
    for name, text in sorted(facts["policies"].items()):
        before = added_to_default(facts) if name == "default" else rules(text)
        if before or name != "default":
            lost = _without(before, declared)
            after = f"no declared policy allows {_format_rules(lost)}" if lost else "declared policies allow all of it"
            after = "no declared policy allows that" if lost == before else after
            yield f"policy:{name} allows {_format_rules(before)}. Afterwards, {after}."
    for name, role in sorted(facts["roles"].items()):
        before = {} if role.get("token_no_default_policy") else added_to_default(facts)
        for path, allowed in rules(*(facts["policies"].get(each, "") for each in _policies(role))).items():
            before.setdefault(path, set()).update(allowed)
        groups = ", and what the user's groups allow" if role.get("groups_claim") else ""
        yield f"role:{name} allows {_format_rules(before)}{groups}. Afterwards, {_after_role(name, before, facts, target)}."


def _after_role(name: str, before: Rules, facts: Facts, target: Target) -> str:
    path, _, short = name.rpartition("/")
    old_default, default = target.default_roles(facts).get(path, ("", ""))
    successor = f"role:{name}" if f"role:{name}" in target.objects or short != old_default else f"role:{path}/{default}"
    if successor not in target.objects:
        return "a login with this role is refused"
    names = _policies(target.objects[successor])
    after = rules(*(target.objects.get(f"policy:{each}", {}).get("policy", "") for each in names))
    gained = {
        path: allowed
        for path, allowed in _without(after, before).items()
        if not _BUILT_IN_PATHS.match(path) and "{{" not in path
    }
    who = "its users get the declared" if successor == f"role:{name}" else "its name is refused. Logins without a role get"
    return f"{who} {successor}. They lose {_format_rules(_without(before, after))}. They gain {_format_rules(gained)}"


def inaccessible_secrets(facts: Facts, target: Target) -> Counter[str]:
    """Return the number of secrets that no declared policy lets anybody read, by their folder."""
    subject = "|".join(re.escape(each).replace(r"\*", "[^/]*") for each in target.subjects) or "[^/]+"
    readable = [_pattern(path) for path, allowed in _declared(target).items() if "read" in allowed]
    opened = re.compile("|".join(readable).replace(SUBJECT, f"(?:{subject})"))
    return Counter(_folder(path, target) for path in facts.get("paths", ()) if not opened.fullmatch(path))


def _folder(path: str, target: Target) -> str:
    mount, *folders, _ = path.split("/")
    if mount != "secrets" or not folders:
        return f"{mount}/"
    if target.is_older_folder(f"{folders[0]}/"):
        return f"secrets/{SUBJECT}/"
    return "/".join([mount, *folders[: 2 if folders[0] in SHARED else 1], ""])


def _policies(role: Mapping[str, Any]) -> list[str]:
    return [name for name in role.get("token_policies") or () if name != "default"]


def _declared(target: Target) -> Rules:
    others = {*_OPERATOR_POLICIES, *(f"policy:{name}" for name in budgets.POLICIES)}
    return rules(*(each.get("policy", "") for name, each in target.objects.items() if name not in others))


def _pattern(path: str) -> str:
    return re.escape(path).replace(r"\+", "[^/*]+").replace(r"\*", ".*")


def _without(these: Rules, others: Rules) -> Rules:
    patterns = [(re.compile(_pattern(path)), allowed) for path, allowed in others.items()]
    left = {
        path: allowed.difference(*(theirs for pattern, theirs in patterns if pattern.fullmatch(path)))
        for path, allowed in these.items()
    }
    return {path: allowed for path, allowed in left.items() if allowed}


def _format_rules(found: Rules) -> str:
    def words(allowed: Iterable[str]) -> str:
        return "read and write" if allowed == _WRITE_CAPABILITIES else ", ".join(sorted(allowed))

    return ", ".join(f"{path} ({words(allowed)})" for path, allowed in sorted(found.items()) if allowed) or "nothing"
