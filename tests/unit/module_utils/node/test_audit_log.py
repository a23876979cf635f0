"""Searches in audit logs: which files and entries are searched, and what the operator sees."""

import gzip
import os
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import audit_files
from ansible_collections.egi.secrets.plugins.module_utils.node import audit_log
from ansible_collections.egi.secrets.plugins.module_utils.node.audit_log import Search
from ansible_collections.egi.secrets.plugins.plugin_utils.status import audit_answer
from testkit.messages import Mentions
from testkit.unit.audit_entries import JO, NOW, OPERATORS, audit_line, search_output


def test_only_the_list_of_secrets_to_rotate_shows_a_long_path_in_full() -> None:
    path = f"secrets/vos/vo/{'a' * 400}/db"
    assert path in search_output(audit_line(path), person=JO, rotate=True)
    assert path not in search_output(audit_line(path), person=JO)


def test_rotated_files_of_the_period_are_searched_once_each(tmp_path: Path) -> None:
    current = tmp_path / "audit.log"
    for name, modified in (("-1.gz", 100), ("-2.gz", 200), ("-3", 300), ("-3.gz", 301), ("", 400)):
        path = tmp_path / f"audit.log{name}"
        content = audit_line(name or "now")
        path.write_bytes(gzip.compress(content) if name.endswith("gz") else content)
        os.utime(path, (modified, modified))
    files = audit_files.since(current, 150)
    assert [path.name for path in files] == ["audit.log-2.gz", "audit.log-3", "audit.log"]
    found = list(audit_log.lines(files, "2026-12-02T00:00:00", "2026-12-03T00:00:00"))
    assert found == [audit_line("-2.gz"), audit_line("-3"), audit_line("now")]


def test_only_the_period_is_searched(tmp_path: Path) -> None:
    times = [f"2026-12-0{day}T12:00:00.1Z" for day in (1, 2, 3)]
    rest = b'rest of a line that a crash cut"}\n'
    (tmp_path / "audit.log").write_bytes(rest + b"".join(audit_line("x", time) for time in times))
    log = audit_log.lines([tmp_path / "audit.log"], "2026-12-02T00:00:00", "2026-12-03T00:00:00")
    assert [each.time for each in audit_log.requests(log, Search(), 9)[0]] == [times[1].rstrip("Z")]


def test_a_path_filter_matches_only_the_path_and_its_descendants() -> None:
    paths = ["secrets/vos/a", "secrets/vos/a/b&c", "secrets/vos/ab", "secrets/users/x"]
    found, _ = audit_log.requests(map(audit_line, paths), Search(paths=("secrets/vos/a",)), 9)
    assert [each.path for each in found] == paths[:2]


def test_the_changes_filter_excludes_reads_and_logins() -> None:
    log = [audit_line("auth/jwt/role/x"), audit_line("auth/jwt/login")]
    log.append(audit_line("", request={"operation": "create", "path": "auth/jwt/role/x"}))
    found, _ = audit_log.requests(log, Search(paths=("auth/jwt",), changes=True), 9)
    assert [each.operation for each in found] == ["create"]


def test_a_path_is_found_as_the_server_escapes_it() -> None:
    escaped = audit_line("secrets/a&b").replace(b"&", rb"\u0026")
    assert audit_log.requests([escaped], Search(paths=("secrets/a&b",)), 9)[1] == 1


def test_search_for_a_user_includes_their_lockers() -> None:
    """The log has a locker's owner only as an entity."""
    locker = {"display_name": "token", "entity_id": f"id-{JO[:4]}"}
    log = [
        audit_line("secrets/y"),
        audit_line("secrets/x", person="other@egi.eu"),
        audit_line(f"secrets/users/{JO}", person="other@egi.eu"),
        audit_line("cubbyhole/x", auth=locker),
    ]
    found, _ = audit_log.requests(log, Search(person=JO), 9)
    assert [each.path for each in found] == ["secrets/y", "cubbyhole/x"]


def test_the_next_page_hint_keeps_the_page_size() -> None:
    """The hint must include `lines=200`: that is the module's default, but the playbook has a different one."""
    log = (audit_line(f"secrets/{number}", "2026-12-02T10:00:00Z") for number in range(201))
    assert "-e page=2 -e lines=200" in search_output(*log, path="secrets", lines=200)


def test_truncated_output_shows_the_newest_lines_and_counts_the_older_ones() -> None:
    log = (audit_line(f"secrets/{number}", f"2026-12-02T10:00:0{number}Z") for number in range(5))
    output = search_output(*log, path="secrets", lines=2)
    assert [row.split()[-1] for row in output.splitlines()[3:5]] == ["secrets/3", "secrets/4"]
    assert output == Mentions("3 older lines", "-e before=")


def test_result_names_operators_and_missing_nodes() -> None:
    output = search_output(audit_line(f"secrets/users/{JO}/\x1b[2Jx"), person="jo")
    assert "jo      read" in output
    assert "secrets/users/4b960000…/?[2Jx" in output
    assert f"jo is {JO}" in output
    assert "b is missing from this result: timed out." in output


def test_normally_used_and_nonexistent_tokens_are_not_reported() -> None:
    wrapped: dict[str, Any] = {
        "response": {"wrap_info": {"token": "hmac-sha256:1", "ttl": 60, "creation_path": "secrets/x"}}
    }
    request = {"operation": "update", "path": "sys/wrapping/unwrap"}
    opened = audit_line("", "2026-12-02T10:00:01Z", request={**request, "id": "2", "client_token": "hmac-sha256:1"})
    invented: dict[str, Any] = {"type": "request", "error": "wrapping token is not valid", "auth": {}}
    refused = audit_line(
        "", "2026-12-02T10:00:02Z", request={**request, "id": "3", "client_token": "hmac-sha256:2"}, **invented
    )
    assert "Nothing was found" in search_output(audit_line("secrets/x", **wrapped), opened, refused, tokens=True)
    assert "never opened" in search_output(audit_line("secrets/x", **wrapped), refused, tokens=True)


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, "-e path="),
        ({"path": "x", "since": "yesterday"}, "since is 'yesterday'"),
        ({"path": "x", "since": "2027-01-01"}, "The period is empty"),
        ({"path": "x", "tokens": True}, "cannot be combined"),
    ],
)
def test_invalid_query_is_refused(options: dict[str, Any], expected: str) -> None:
    assert expected in audit_answer.question(audit_answer.Query(**options), OPERATORS, NOW)["problem"]


@pytest.mark.parametrize("field", [b'"auth":1', b'"auth":{"metadata":1}', b'"response":[1]'])
def test_an_entry_with_unexpected_field_types_is_an_error(field: bytes) -> None:
    """Found by fuzzing."""
    entry = b'{"time":"2026-12-02T10:00:00Z","type":"response","request":{"path":"auth/token/x"},' + field + b"}\n"
    for search in (lambda: audit_log.requests([entry], Search(), 9), lambda: audit_log.token_uses([entry])):
        with pytest.raises(ValueError, match="not an audit entry of a known form"):
            search()


@pytest.mark.parametrize("mount", ["archive", "teams", "old/archive"])
@pytest.mark.parametrize("typed", ["infra/db", "data/infra/db"])
def test_a_secret_with_versions_is_found_with_and_without_data(mount: str, typed: str) -> None:
    paths = [f"{mount}/{kind}/infra/db" for kind in ("data", "metadata", "delete", "undelete", "destroy")]
    lines = [audit_line(path, number=number) for number, path in enumerate([*paths, f"{mount}/data/infra/db2"])]

    assert search_output(*lines, path=f"{mount}/{typed}").startswith("Found 5 ")


def test_data_is_an_ordinary_folder_in_a_mount_without_versions() -> None:
    assert search_output(audit_line("secrets/data/vos/vo"), path="secrets/vos/vo").startswith("Nothing was found")


@pytest.mark.parametrize(("methods", "first"), [(("jwt-nomad",), "secrets/a"), ((), "auth/jwt-nomad/login")])
def test_a_subject_is_found_although_its_auth_method_has_a_dash(methods: tuple[str, ...], first: str) -> None:
    """If the method is no longer declared, its login leads to the other requests."""
    auth = {"display_name": "jwt-nomad-web-1", "entity_id": "job"}
    log = [audit_line(path, number=len(path), auth=auth, response={"auth": auth}) for path in (first, "secrets/bb")]

    found, count = audit_log.requests(
        [*log, audit_line("secrets/c", person="1")], Search(person="web-1", methods=methods), 9
    )

    assert (found[0].person, count) == ("web-1", 2)
