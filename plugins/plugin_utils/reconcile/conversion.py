"""Keeps denied secrets closed while a mount is converted to KV version 2, which changes their paths. Pure functions."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from ...module_utils.errors import DeclarationError
from . import policies
from .objects import DeclaredObject, Ident
from .plan import Step
from .policy_values import KV_FOLDERS


def interim_policies(steps: Iterable[Step], mounts: Collection[Ident]) -> Iterator[Step]:
    """Yield the writes before a conversion: each changed policy with its old and new deny rules, for both versions.

    Args:
        steps: the changes, with the texts of removed policies. Tokens still use these until they are deleted.
        mounts: the mounts that are converted.
    """
    for step in (step for step in steps if mounts and step.ident.kind == "policy"):
        old = step.before.get("policy", "")
        text = step.declared.content["policy"] if step.declared else old
        present = _denied(step.ident.name, text, mounts)
        denied = present | _denied(step.ident.name, old, mounts)
        if missing := {path for each in denied for path in _for_both_versions(each, mounts)} - present:
            yield replace(step, declared=DeclaredObject(step.ident, {"policy": policies.with_denied(text, missing)}))


def _denied(name: str, text: str, mounts: Iterable[Ident]) -> set[str]:
    try:
        rules = policies.capabilities(name, text) if text else set()
    except DeclarationError:  # the server has it in a syntax that we refuse, so it could deny anything
        return {f"{mount.name}/*" for mount in mounts}
    return {path.partition(" (with ")[0].removeprefix("/") for path, capability in rules if capability == "deny"}


def _for_both_versions(path: str, mounts: Iterable[Ident]) -> Iterator[str]:
    yield path
    for prefix in (f"{mount.name}/" for mount in mounts if path.startswith(f"{mount.name}/")):
        folder, slash, secret = (rest := path.removeprefix(prefix)).partition("/")
        if slash and folder in ("data", "+"):
            yield prefix + secret
        if not (slash and folder in KV_FOLDERS):
            yield from (f"{prefix}{each}/{rest}" for each in KV_FOLDERS)
