"""Searches in the audit log of a real server: the playbook ask_audit.yml, and what it runs."""

import json
import os
import re
import subprocess
import sys
from datetime import date
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import audit_log
from testkit.local.audit_logs import ADA, BEN, FOLDER, log_dir, search, search_output
from testkit.local.plugins import run_plugin
from testkit.messages import Mentions
from testkit.paths import ROOT

__all__ = ["log_dir"]  # fixture

pytestmark = pytest.mark.long


def test_search_by_path_lists_allowed_and_refused_requests(log_dir: Path) -> None:
    rows = [line.split()[2:] for line in search(log_dir, path=FOLDER) if f" {FOLDER}/web" in line]
    assert rows[:3] == [
        [ADA, "create", "127.0.0.1", "ok", f"{FOLDER}/web"],
        [ADA, "read", "127.0.0.1", "ok", f"{FOLDER}/web"],
        [BEN, "read", "127.0.0.1", "refused", f"{FOLDER}/web"],
    ]


def test_search_by_user_lists_their_logins_and_requests(log_dir: Path) -> None:
    rows = [line.split()[2:] for line in search(log_dir, person=BEN) if BEN in line]
    assert rows == [
        [BEN, "login", "as", "personal", "127.0.0.1", "ok", "auth/jwt/login"],
        [BEN, "read", "127.0.0.1", "refused", f"{FOLDER}/web"],
    ]


def test_search_shows_who_changed_a_policy(log_dir: Path) -> None:
    rows = [line.split()[2:] for line in search(log_dir, policy="extra") if "sys/policies" in line]
    assert rows == [["root", "update", "127.0.0.1", "ok", "sys/policies/acl/extra"]]


def test_the_search_fails_if_a_node_that_is_up_was_not_searched(log_dir: Path, tmp_path: Path) -> None:
    (tmp_path / "python").write_text("#!/bin/sh\necho 'Python is broken' >&2; exit 1\n")
    (tmp_path / "python").chmod(0o755)
    here = {"ansible_connection": "local", "ansible_become": False, "vault_server_log_dir": str(log_dir)}
    hosts = {"vault-infn": {}, "vault-ifca": {"ansible_python_interpreter": str(tmp_path / "python")}}
    (tmp_path / "here.yml").write_text(json.dumps({"vault": {"hosts": hosts}}))
    result = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", ROOT / "inventories/lab", "-i", "here.yml",
         ROOT / "playbooks/operate/ask_audit.yml", "-e", json.dumps(here), "-e", "policy=extra",
         "--limit", "vault-infn:vault-ifca"],
        cwd=tmp_path, capture_output=True, text=True, check=False,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
    )  # fmt: skip
    output = " ".join(result.stdout.split())
    assert result.returncode == 2, output
    assert "sys/policies/acl/extra" in output
    assert "vault-ifca is missing from this result: Python is broken" in output
    assert "The audit log of vault-ifca could not be read" in output


def test_token_search_lists_tokens_that_may_be_stolen(log_dir: Path) -> None:
    """Run the playbook, when one node can be searched and two cannot be reached."""
    nowhere = {"ansible_host": "127.0.0.1", "ansible_port": 1, "vault_server_log_dir": str(log_dir)}
    here = {"vault-infn": {"ansible_connection": "local", "ansible_become": False}}
    (log_dir / "here.yml").write_text(json.dumps({"vault": {"hosts": here}}))
    result = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", ROOT / "inventories/lab", "-i", "here.yml",
         ROOT / "playbooks/operate/ask_audit.yml", "-e", json.dumps(nowhere), "-e", "tokens=true"],
        cwd=log_dir, capture_output=True, text=True, check=False,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_SSH_RETRIES": "0"},
    )  # fmt: skip
    assert result.returncode == 0, result.stdout + result.stderr
    output = result.stdout.partition("PLAY RECAP")[2]
    assert "vault-ifca is missing from this result" in output
    assert "hmac" not in output
    rows = [line for line in output.splitlines() if f" {ADA} " in line and "owner:" not in line]
    kinds = [(row.split()[3], " ".join(row.split()[4:6]), row.split()[-1]) for row in rows]
    assert sorted(kinds) == [
        ("locker", "opened twice", "cubbyhole/job"),
        ("wrapped", "never opened", f"{FOLDER}/web"),
        ("wrapped", "opened late", f"{FOLDER}/web"),
        ("wrapped", "opened twice", f"{FOLDER}/web"),
    ]
    assert all("127.0.0.1" in row for row in rows if "never" not in row)


def test_search_finds_failed_logins_of_each_auth_method(log_dir: Path) -> None:
    rows = [line.split()[-2:] for line in search(log_dir, path="auth", refused=True) if " login " in line]
    assert rows == [["refused", "auth/jwt/login"], ["refused", "auth/approle/login"]]


def test_order_of_json_keys_does_not_change_the_result(log_dir: Path, tmp_path: Path) -> None:
    entries = map(json.loads, (log_dir / "audit.log").read_text().splitlines())
    (tmp_path / "audit.log").write_text("".join(json.dumps(dict(reversed(entry.items()))) + "\n" for entry in entries))
    assert search(tmp_path, path=FOLDER) == search(log_dir, path=FOLDER)


@pytest.mark.parametrize("log", ["<json:object/>\n", '{"when":"today"}\n' * 3])
def test_a_log_that_is_not_understood_is_an_error(tmp_path: Path, log: str) -> None:
    (tmp_path / "audit.log").write_text(log)
    wanted = run_plugin("audit_question", path="secrets")["search"]
    found = run_plugin("audit_log", file=str(tmp_path / "audit.log"), **wanted)
    assert "is not an audit entry" in found.refused()
    empty = {"count": 0, "requests": []}
    nodes = [{"name": "one", "audit_log": found.values}, {"name": "two", "audit_log": empty}]
    result = run_plugin("audit_answer", nodes=nodes, search=wanted)
    assert "one could not be read" in result.refused()
    assert "Nothing was found" not in result["screen"]


def test_a_date_from_a_yaml_file_is_accepted() -> None:
    assert run_plugin("audit_question", path="sys", since=date(2020, 1, 2))["search"]["since"].startswith("2020-01-02")


SUBJECT = f"{'7d21c0aa' * 8}@egi.eu"


def write_log(folder: Path, paths: list[str], **more: Any) -> None:
    """Write a log in which SUBJECT reads these paths, all at the same moment."""
    entry = {"time": "2026-12-01T12:30:00.5Z", "type": "response", "auth": {"display_name": f"jwt-{SUBJECT}"}, **more}
    entries = [entry | {"request": {"id": path, "operation": "read", "path": path}} for path in paths]
    (folder / "audit.log").write_text("".join(json.dumps(entry, separators=(",", ":")) + "\n" for entry in entries))


@pytest.mark.parametrize(
    "question",
    [
        {"path": f"users/{SUBJECT}"},
        {"path": f"/secrets/users/{SUBJECT}/*"},
        {"path": "secrets/users/7d21c0aa…/my db"},
        {"path": "users/7d21c0aa.../"},
        {"person": "7d21c0aa…"},
        {"person": "ada", "people": [{"name": "ada", "subject": f"{SUBJECT} "}]},
    ],
    ids=str,
)
def test_search_accepts_paths_and_users_as_printed(tmp_path: Path, question: dict[str, Any]) -> None:
    write_log(tmp_path, [f"secrets/users/{SUBJECT}/my db"])
    lines = search(tmp_path, since="2026-12-01 12:29:00 UTC", before="2026-12-01T13:31+01:00", **question)
    assert lines[1].endswith("secrets/users/7d21c0aa…/my db"), lines


def test_empty_result_says_what_was_searched(tmp_path: Path) -> None:
    write_log(tmp_path, [f"secrets/users/{SUBJECT}/db"])
    (line,) = search(tmp_path, path="users/7d21c0ab…", person="ada", since="2026-12-01")
    assert line.endswith("Searched: requests of 'ada' in 'secrets/users/7d21c0ab…' and below.")


def test_paging_shows_all_matches_with_the_same_timestamp(tmp_path: Path) -> None:
    paths = [f"secrets/vos/x/{number}" for number in range(450)]
    write_log(tmp_path, paths)
    seen, more = [], {}
    for _ in range(3):
        lines = search(tmp_path, path="vos/x", since="2026-12-01", **more)
        seen = [line.split()[-1] for line in lines if " read " in line] + seen
        more = dict(re.findall(r"-e (\w+)=(\S+)", "\n".join(lines)))
    assert (seen, more) == (paths, {})


def test_the_summary_counts_the_lines_that_are_not_shown(tmp_path: Path) -> None:
    write_log(tmp_path, [f"secrets/vos/x/{number % 50}" for number in range(1200)], error="")
    lines = search_output(tmp_path, path="vos/x", since="2026-12-01T12:30", lines=15)
    assert lines[0].startswith("Found 1200 from 2026-12-01 12:30:00")
    assert " ".join(lines[1].split()) == "person: 7d21c0aa… (1200)"
    assert lines[5].endswith("(24), and 47 more")
    assert len(lines) < 30
    assert (
        sum(line.endswith(" (24)") for line in search_output(tmp_path, path="vos/x", since="2026-12-01", lines=1000)) == 50
    )


def test_result_says_that_older_entries_are_missing(tmp_path: Path) -> None:
    """Older entries are missing after a restore, for example."""
    (tmp_path / "audit.log").touch()
    assert search_output(tmp_path, path="secrets")[0].startswith("The result is unknown")
    write_log(tmp_path, ["secrets/new"])
    assert search_output(tmp_path, path="secrets", since="2026-11-01", before="2026-11-30")[0].startswith(
        "The result is unknown"
    )
    found, coverage, _ = search_output(tmp_path, path="secrets/old", since="2026-11-01")
    assert found.startswith("Nothing was found from 2026-12-01 12:30:00 to")
    assert coverage == Mentions("before 2026-12-01 12:30:00", ": one 2026-12-01 12:30:00.")


def test_token_search_fails_if_the_log_has_too_many_token_uses(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(audit_log, "MAX_TOKEN_USES", 5)
    write_log(tmp_path, list("abcdef"), response={"wrap_info": {"token": "hmac"}})
    wanted = run_plugin("audit_question", tokens=True, since="2026-12-01")["search"]
    assert "more than 5 uses of tokens" in run_plugin("audit_log", file=str(tmp_path / "audit.log"), **wanted).refused()
