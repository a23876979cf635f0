"""Text that one person chose cannot add lines to what another person reads, or stop a program that parses it."""

import json
import re

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import audit_files, metrics
from ansible_collections.egi.secrets.plugins.module_utils.programs.teams import watch
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import review
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.declare import Declaration
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.plan import NO_CHANGES
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from ansible_collections.egi.secrets.plugins.plugin_utils.users import folders
from testkit.awkward_texts import each_awkward_text, unprintable
from testkit.unit.audit_entries import NOW, audit_line, search_output
from testkit.unit.statuses import status_with_facts


def audit_requests(text):
    return search_output(audit_line(f"secrets/{text}"), path="secrets")


def audit_tokens(text):
    wrapped = {"wrap_info": {"token": "a", "ttl": 1, "creation_path": f"secrets/{text}"}}
    return search_output(audit_line(f"secrets/{text}", response=wrapped), tokens=True)


def usage(text):
    return "\n".join(folders.table([folders.Usage(f"vos/{text}", 1, 1)], 10))


def team_reminder(text):
    version = {"created_time": NOW.isoformat(), "deletion_time": "", "destroyed": False}
    custom = {"owner": text, "rotate_by": "2026-01-01"}
    metadata = {"current_version": 1, "versions": {"1": version}, "custom_metadata": custom}
    return watch.problem(f"infra/portals/{text}", metadata, NOW, 14)[1]


@each_awkward_text
@pytest.mark.parametrize("show", [audit_requests, audit_tokens, usage, team_reminder])
def test_a_name_stays_in_one_short_line(show, text):
    usual, shown = show("usual"), show(text)
    assert "usual" in usual
    assert (shown.count("\n"), unprintable(shown)) == (usual.count("\n"), set())
    assert len(shown) < len(usual) + 600
    assert " " * 80 not in shown


@each_awkward_text
def test_a_reason_adds_only_indented_lines_to_the_status(text, monkeypatch):
    printed = []
    monkeypatch.setattr(terminal.Display(), "display", lambda message, **_: printed.append(message))
    for reason in ("usual", text):
        blocked = {"subject": "ada@egi.eu", "since": "2026-12-01", "by": "alice", "why": reason}
        terminal.say(screen(status_with_facts(drift=[], blocked=[blocked])))
    usual, shown = printed
    assert "usual" in usual
    assert (re.findall(r"(?m)^\S+", shown), unprintable(shown)) == (re.findall(r"(?m)^\S+", usual), set())


@each_awkward_text
def test_a_plan_has_the_text_in_one_code_span(text):
    plan = review.markdown(Declaration([], [], [], "", frozenset(), {}), NO_CHANGES, [text], [], {})
    item = re.search(r"inventory\n\n- (`+)(.+)\1\n\Z", plan)
    assert (item[1] in item[2], unprintable(plan)) == (False, set())


@each_awkward_text
def test_a_label_stays_one_label_of_one_metric(text):
    label = re.fullmatch(r'problem{what=("(?:[^"\\\n]|\\["\\n])*")} 1', metrics.line("problem", 1, what=text))
    assert json.loads(label[1], strict=False) == text


@each_awkward_text
def test_a_deeply_nested_body_does_not_stop_the_jobs_that_follow_the_audit_log(text, tmp_path):
    entry = audit_line(f"secrets/[{text}", response={"data": {f"]{text}": "DEEP"}, "wrap_info": {"ttl": 1}})
    deep = entry.replace(b'"DEEP"', b'[{"}":' * 5000 + b"1" + b"}]" * 5000)
    (tmp_path / "audit.log").write_bytes(deep[:-8000] + b"\n" + deep)  # a crash has truncated the first line
    (found,) = audit_files.new_entries(tmp_path / "audit.log", {}, 0, [], re.compile(b""))
    assert (found["request"]["path"], found["response"]["wrap_info"]) == (f"secrets/[{text}", {"ttl": 1})


def test_a_change_of_a_role_with_the_name_login_is_a_change():
    change = audit_line("auth/jwt/role/login").replace(b'"read"', b'"update"')
    assert re.search("update .* ok +auth/jwt/role/login", search_output(change, path="auth", changes=True))
