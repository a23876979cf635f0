"""Invented entries of an audit log, and searches in them."""

import dataclasses
import json
from datetime import UTC, datetime
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.node import audit_log
from ansible_collections.egi.secrets.plugins.module_utils.node.audit_log import Search
from ansible_collections.egi.secrets.plugins.plugin_utils.status import audit_answer

NOW = datetime(2026, 12, 2, 12, tzinfo=UTC)
JO = "4b96" + 60 * "0" + "@egi.eu"
OPERATORS = [{"name": "jo", "subject": JO}]


def audit_line(path: str, time: str = "2026-12-02T10:00:00.5Z", person: str = JO, number: int = 1, **entry: Any) -> bytes:
    """Return an entry as the server writes it."""
    auth = {"display_name": f"jwt-{person}", "entity_id": f"id-{person[:4]}"}
    request = {"id": f"{time}{number}", "operation": "read", "path": path, "remote_address": "192.0.2.7"}
    content = {"time": time, "type": "response", "auth": auth, "request": request, **entry}
    return json.dumps(content, separators=(",", ":"), ensure_ascii=False).encode() + b"\n"


def search_output(*lines: bytes, **options: Any) -> str:
    """Return the result of one node, when a second one is down."""
    question = audit_answer.question(audit_answer.Query(**options), OPERATORS, NOW, ["old", "old/archive"])
    assert question["problem"] == ""
    search = question["search"]
    found, count = audit_log.requests(
        lines, Search(tuple(search["paths"]), search["person"], search["changes"], search["refused"]), search["limit"]
    )
    uses = audit_log.token_uses(lines) if search["tokens"] else []
    result = {"count": count, "requests": map(dataclasses.asdict, found), "token_uses": map(dataclasses.asdict, uses)}
    return audit_answer.screen(
        {"a": result, "b": {"unreachable": True, "msg": "timed out"}}, search, OPERATORS, options.get("lines", 200)
    )
