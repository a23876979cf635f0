"""Normalises, compares and writes mounts and auth methods, which have options and tuning instead of plain fields."""

from collections.abc import Mapping
from typing import Any

from ..api.server import Server
from .compare import differences, in_declared_form
from .fields import LOCKOUT, TUNING, normalised
from .objects import Ident, api_path

_KV_TYPES = {"kv-v1": "1", "kv-v2": "2"}  # the server stores them as kv with a version
_BESIDE_TUNING = ("description", "options")  # the API also accepts these as tuning

Json = Mapping[str, Any]


def declared_content(mount: Json) -> tuple[dict[str, Any], list[str]]:
    """Return the normalised content of a declared mount or auth method, and a message for each invalid field."""
    content, problems = normalised({key: mount.get(key) for key in _BESIDE_TUNING}, TUNING)
    tuning, more = normalised({key: value for key, value in mount["tune"].items() if value not in (None, {})}, TUNING)
    for key in _BESIDE_TUNING:
        beside, within = content.get(key, TUNING[key].default), tuning.pop(key, None)
        if beside and within and beside != within:
            more.append(f"{key} is set twice, with different values. Remove it from `tune`.")
        content[key] = within or beside
    kind = mount["type"].strip()
    if kind in _KV_TYPES:
        kind, content["options"] = "kv", {**content["options"], "version": _KV_TYPES[kind]}
    return {"type": kind, **content, "tune": tuning}, problems + more


def live_content(entry: Json) -> dict[str, Any]:
    """Convert an entry of `sys/mounts` or `sys/auth` to the form of a declaration."""
    tuning = {**(entry.get("config") or {}), "plugin_version": entry.get("plugin_version")}
    if tuning.get(LOCKOUT):  # only responses have this prefix
        tuning[LOCKOUT] = {name.removeprefix("user_"): value for name, value in tuning[LOCKOUT].items()}
    return {
        **{key: entry.get(key) for key in ("type", "description")},
        "options": entry.get("options") or {},
        "tune": tuning,
    }


def changes(declared: Json, live: Json) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the current and the new values of the fields that differ."""
    after = differences(
        {key: declared[key] for key in ("type", "description") if key in declared}, live, TUNING, exact=False
    )
    before = {key: live.get(key) for key in after}
    # An empty value deletes an option. The version of KV cannot be deleted, and is 1 if it is not set.
    implied = {"version": "1"} if declared.get("type") == live.get("type") == "kv" else {}
    options = implied | (live.get("options") or {})
    wanted = {**dict.fromkeys(options.keys() - {"version"}, ""), **implied, **declared.get("options", {})}
    if changed := {key: value for key, value in wanted.items() if value != options.get(key, "")}:
        before["options"], after["options"] = {key: options.get(key) for key in changed}, changed
    tuning = live.get("tune") or {}
    if changed := differences(declared.get("tune", {}), tuning, TUNING, exact=True):
        before["tune"] = {key: in_declared_form(changed[key], tuning.get(key), TUNING.get(key)) for key in changed}
        after["tune"] = changed
    return before, after


def enable(server: Server, ident: Ident, content: Json) -> None:
    """Create a mount or an auth method. It is tuned in a second request, which accepts more fields and spellings."""
    body = {key: content[key] for key in ("type", *_BESIDE_TUNING) if content.get(key)}
    version = {key: value for key, value in content["tune"].items() if key == "plugin_version"}
    server.write(api_path(ident), body | {"config": version})
    if content["tune"]:
        server.write(f"{api_path(ident)}/tune", content["tune"])


def tune(server: Server, ident: Ident, content: Json, changed: Json) -> None:
    """Change a mount or an auth method. `changed` has the new values that `changes` returns."""
    beside = {key: changed[key] for key in _BESIDE_TUNING if key in changed}
    server.write(f"{api_path(ident)}/tune", {**content["tune"], **changed.get("tune", {}), **beside})
