"""Decides which changes wait with an object that a run cannot change, after a conflict or a failed backup. Pure functions.

Nothing is created in the mount of such an object, and no policy, role or group switches to that mount. Whatever they
still use is not removed. Revocations and the operators' login never wait.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from fnmatch import fnmatchcase

from ...module_utils.errors import DeclarationError
from . import policies
from .access import closed_logins
from .candidate import login_objects
from .engines.paths import without_rights
from .fields import JWT_TYPES
from .live import Live
from .objects import DeclaredObject, Ident, api_path, policies_of, quota_target
from .plan import Plan, Step

Texts = Mapping[str, str]  # text of each policy by its name


def find(
    plan: Plan, blocked: Collection[Ident], mounts: Collection[Ident], declared: Sequence[DeclaredObject], live: Live
) -> set[Ident]:
    """Return the objects that a run skips: the blocked ones, and those that wait with them.

    Args:
        plan: the changes, with the content of removed policies.
        blocked: the objects that cannot be changed.
        mounts: the declared mounts and auth methods that these are, or are in.
        declared: all declared objects.
        live: the server's configuration.
    """
    if not blocked:
        return set()
    contents = {each.ident: each.content for each in declared}
    new = {ident.name: each["policy"] for ident, each in contents.items() if ident.kind == "policy"}
    old = new | {step.ident.name: step.before.get("policy", "") for step in plan.steps if step.ident.kind == "policy"}
    stopped = [_Mount(ident, contents[ident]["type"], live, converted=ident in plan.upgraded) for ident in mounts]
    of_operators = login_objects(declared) | {each.ident for each in declared if each.access}
    writes = [step for step in plan.steps if step.declared and step.ident not in of_operators]

    skipped = {*blocked, *(step.ident for step in writes for mount in stopped if mount.stops(step))}
    revocations = {step.ident for step in closed_logins(plan)}
    for step in (step for step in writes if step.ident not in revocations):
        held = policies_of(live.content.get(step.ident, {}))
        gained = policies_of(contents[step.ident]) - held
        if any(Ident("policy", name) in skipped for name in gained) or any(
            mount.is_opened(_only(old, held), _only(new, gained)) for mount in stopped
        ):
            skipped.add(step.ident)

    in_use = {name for ident in skipped for name in policies_of(live.content.get(ident, {}))}
    in_use |= {ident.name for ident in skipped if ident.kind == "policy"}
    for ident in plan.removed:
        if ident.name in in_use if ident.kind == "policy" else ident.kind == "mount" and _grants(_only(old, in_use), ident):
            skipped.add(ident)
    return skipped


@dataclass(frozen=True)
class _Mount:
    """A mount or an auth method that is not as declared.

    Attributes:
        ident: its identity.
        type: its declared type.
        live: the server's configuration.
        converted: the plan would convert it to KV version 2.
    """

    ident: Ident
    type: str
    live: Live
    converted: bool

    def stops(self, step: Step) -> bool:
        """Return whether a write creates something in this mount, or makes an object depend on it."""
        kind, name, content = step.ident.kind, step.ident.name, step.declared.content if step.declared else {}
        if kind == "policy":
            before, after = step.before.get("policy", ""), content["policy"]
            accessor = self.live.accessors.get(self.ident.name, policies.UNKNOWN_ACCESSOR)
            gets_accessor = self.ident.kind == "auth" and accessor in after and accessor not in before
            return gets_accessor or self.is_opened({name: before}, {name: after})
        if kind == "group":
            return Ident("auth", content.get("auth", "")) == self.ident and "auth" in step.after
        if kind == "quota":
            return self.ident not in self.live.present and f"{quota_target(content)[0]}/".startswith(_prefix(self.ident))
        is_inside = api_path(step.ident).startswith(_prefix(self.ident))
        return is_inside and (step.action == "create" or not self._has_the_declared_fields())

    def is_opened(self, before: Texts, after: Texts) -> bool:
        """Return whether the policies `after` allow something in this mount that those `before` do not."""
        had, has = _grants(before, self.ident), _grants(after, self.ident)
        if self.converted:  # `m/data/*` is no narrower form of `m/*` here, because the secrets have not moved yet
            return bool(has - had) or any(capability == "deny" for _, capability in had - has)
        had, has = ({rule for rule in rules if rule[1] != "deny"} for rules in (had, has))
        return not all(
            any(capability == old and fnmatchcase(path, pattern.replace("+", "*")) for pattern, old in had)
            for path, capability in has
        )

    def _has_the_declared_fields(self) -> bool:
        found = self.live.content.get(self.ident, {}).get("type", self.type)
        return found == self.type or {found, self.type} <= set(JWT_TYPES)


def _prefix(mount: Ident) -> str:
    return f"auth/{mount.name}/" if mount.kind == "auth" else f"{mount.name}/"


def _only(texts: Texts, names: Iterable[str]) -> Texts:
    return {name: texts[name] for name in names if name in texts}


def _grants(texts: Texts, mount: Ident) -> set[tuple[str, str]]:
    """Return the paths and capabilities that policies grant in a mount, without the generated rules."""
    found = set()
    for name, text in texts.items():
        with suppress(DeclarationError):  # the server has it in a syntax that we refuse
            rules = policies.capabilities(name, without_rights(text)) if _prefix(mount) in text else ()
            found |= {(path.partition(" (")[0].removeprefix("/"), capability) for path, capability in rules}
    return {(path, capability) for path, capability in found if path.startswith(_prefix(mount))}
