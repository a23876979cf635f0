"""Makes the aliases of some auth methods case-sensitive, with every release of the server."""

import json
import re
from collections.abc import Callable, Collection
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from testkit.local.servers import server_binary
from testkit.server_versions import CASE_INSENSITIVE_ALIASES, version_of


def has_the_option() -> bool:
    """Return whether the server's auth methods have `case_sensitive_alias`."""
    return not CASE_INSENSITIVE_ALIASES.affects(version_of(server_binary()))


def make_case_sensitive(root: Server, paths: Collection[str], monkeypatch: pytest.MonkeyPatch) -> Callable[[str, str], str]:
    """Make exactly these auth methods case-sensitive. Return a function (path, subject) → the subject to log in with.

    For a release without the option, the requests of this process are translated: the server stores `Ada` as `~ada`.
    """
    methods = {path.rstrip("/"): each for path, each in (root.read("sys/auth") or {}).items() if isinstance(each, dict)}
    if has_the_option():
        for path in (path for path, each in methods.items() if each["type"] in ("jwt", "oidc")):
            root.write(f"sys/auth/{path}/tune", {"case_sensitive_alias": path in paths})
        return lambda _, subject: subject
    accessors, request = {methods[path]["accessor"] for path in paths}, Server.request

    def translating(server: Server, method: str, path: str, body: Any = None, *more: Any, **options: Any) -> Any:
        for name, accessor in (("name", "mount_accessor"), ("alias_name", "alias_mount_accessor")):
            if body and body.get(accessor) in accessors:
                body = {**body, name: _escaped(body[name])}
        response = request(server, method, path, body, *more, **options)
        if path == "sys/auth" and response:
            for each in paths:
                response["data"][f"{each}/"]["config"]["case_sensitive_alias"] = True
        return json.loads(re.sub("~([a-z])", lambda letter: letter[1].upper(), json.dumps(response)))

    monkeypatch.setattr(Server, "request", translating)
    return lambda path, subject: _escaped(subject) if path in paths else subject


def _escaped(subject: str) -> str:
    return re.sub("[A-Z]", lambda letter: f"~{letter[0].lower()}", subject)
