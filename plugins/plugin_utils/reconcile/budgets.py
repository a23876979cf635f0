"""The groups and policies with which budgets/stops.py blocks writes. Group membership is not managed here."""

import json
import re
from collections.abc import Iterable
from dataclasses import replace

from ...module_utils.budgets.stops import (
    DENY_POLICIES,
    LOGINS,
    PAUSED,
    PAUSED_LOCKERS,
    PAUSED_VOS,
    STOPPED,
    STOPPED_VOS,
    SUSPENDED,
    SUSPENDED_LOCKERS,
    VO_SLOTS,
    joined,
    strip_deny_rules,
)
from . import policies
from .candidate import DEFAULT
from .declare import Declaration, Policy
from .live import Live
from .objects import DeclaredObject, Ident

JOB = "egi-secrets-budgets"
POLICIES = (JOB, STOPPED, STOPPED_VOS, PAUSED, PAUSED_VOS, PAUSED_LOCKERS, SUSPENDED, SUSPENDED_LOCKERS)
_LOGIN = Ident("role", "approle/backup")


def added_to(declaration: Declaration) -> Declaration:
    """Return the declaration plus the groups and policies that enforce storage quotas. It must declare `default`."""
    parents = ["secrets/users", "secrets"]  # after a migration, an old policy can allow the older folder layout
    accessors = [policies.accessor_variable(path) for path in LOGINS if path in declaration.auth_paths]
    own = [
        parent + "/{{identity.entity.aliases.${" + accessor + "}.name}}/*" for parent in parents for accessor in accessors
    ]
    lockers = ["cubbyhole/*", "auth/token/create"]
    texts = {
        STOPPED: _rules(STOPPED, own),
        STOPPED_VOS: _rules(STOPPED, _vo_path_templates(STOPPED_VOS)),
        PAUSED: _rules(STOPPED, own),
        PAUSED_VOS: _rules(STOPPED, _vo_path_templates(PAUSED_VOS)),
        PAUSED_LOCKERS: _rules(STOPPED, lockers),
        SUSPENDED: _rules(SUSPENDED, [*own, *_vo_path_templates(SUSPENDED), *lockers, "auth/token/lookup-self"]),
        SUSPENDED_LOCKERS: _template(SUSPENDED_LOCKERS),
    }
    groups = [DeclaredObject(Ident("group", name), {"type": "internal", "policies": [name]}) for name in texts]
    default = next(declaration.templates[each.file] for each in declaration.policies if each.name == "default").strip()
    # The quota job may set the policy `default` only to one of these texts.
    allowed = [default, joined(default, *(texts[name] for name in DENY_POLICIES))]
    texts[JOB] = _template(JOB).replace("${default_texts}", json.dumps(allowed, ensure_ascii=False))
    objects = [
        replace(each, content={**each.content, "token_policies": [*each.content["token_policies"], JOB]})
        if each.ident == _LOGIN
        else each
        for each in declaration.objects
    ]
    return replace(
        declaration,
        objects=[*objects, *groups],
        policies=[*declaration.policies, *(Policy(name, name, {}, access=False) for name in texts)],
        templates={**declaration.templates, **texts},
    )


def ignore_write_block(live: Live, declared: Iterable[DeclaredObject]) -> None:
    """Remove the rules that block all users' writes from the live policy `default`, so they do not count as drift."""
    texts = {each.ident: each.content.get("policy", "") for each in declared}
    default = live.content.get(DEFAULT, {}).get("policy", "")
    plain = strip_deny_rules(default, [texts.get(Ident("policy", name), "") for name in DENY_POLICIES])
    if plain != default.strip():
        live.content[DEFAULT] = {"policy": plain}


def _vo_path_templates(group: str) -> list[str]:
    """Return templated policy paths for the VOs that a group's metadata names. The server ignores unset metadata keys."""
    return ["secrets/vos/{{" + f"identity.groups.names.{group}.metadata.{slot}" + "}}/*" for slot in range(VO_SLOTS)]


def _rules(name: str, paths: Iterable[str]) -> str:
    """Return a policy template with its last rule repeated for each path."""
    head, rule = re.split(r'(?m)^(?=path "\$\{path\}")', _template(name))
    return head + "\n".join(rule.replace("${path}", path) for path in paths)


def _template(name: str) -> str:
    return policies.read_template(policies.BUILT_IN, name, f"{name}.hcl")
