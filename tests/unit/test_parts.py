"""The runner of `make test-full`, on a small repository whose parts are shell commands."""

import fnmatch
import os
import re
import runpy
import shutil
import signal
import subprocess
import sys
from datetime import UTC, datetime
from pathlib import Path
from types import SimpleNamespace

import pytest

from testkit.clones import commit
from testkit.paths import ROOT
from testkit.project_files import project_files
from testkit.server_versions import TESTED
from testkit.waiting import wait_for

pytestmark = pytest.mark.slow
PARTS = ["dns", "tls"]  # each release needs only the second


@pytest.fixture(autouse=True)
def tested_release(monkeypatch):
    monkeypatch.delenv("LAB_VERSION", raising=False)
    monkeypatch.delenv("LAB_BINARY", raising=False)


@pytest.fixture(scope="module")
def runner():
    return SimpleNamespace(**runpy.run_path(str(ROOT / ".ci/parts.py")))


@pytest.fixture
def run_parts(runner):
    return runner.run_parts


@pytest.fixture
def checkout(tmp_path):
    files = {".gitignore": "/artefacts\n/.venv\n/.cache\n", "roles/main.yml": "", "docs/page.md": ""}
    for name, text in (files | {f"molecule/{part}/tests/test.py": "true" for part in PARTS}).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    commit(tmp_path)
    return tmp_path


@pytest.fixture
def run(run_parts, checkout):
    def run():
        """Return whether all parts have passed, and those that ran."""
        ran = checkout / "artefacts/ran"
        ran.unlink(missing_ok=True)
        passed = run_parts(checkout, PARTS, 1, ["sh", "-c", "echo $PART >> artefacts/ran; . molecule/$PART/tests/test.py"])
        return passed, ran.read_text().split() if ran.exists() else []

    return run


def test_the_run_continues_after_a_failure_and_repeats_only_the_failed_part(run, checkout, capsys):
    (checkout / "molecule/dns/tests/test.py").write_text("false")

    assert [run(), run()] == [(False, ["dns", "tls"]), (False, ["dns"])]
    assert [row.split()[:2] for row in capsys.readouterr().out.splitlines()[-2:]] == [["dns", "FAILED"], ["tls", "passed"]]


def test_a_result_keeps_its_date_commit_and_server_after_an_edit(run, runner, checkout):
    days, tested = {datetime.now(UTC).date().isoformat()}, commit(checkout)
    run()
    days.add(datetime.now(UTC).date().isoformat())
    (checkout / "roles/main.yml").write_text("# changed")
    commit(checkout)

    row = runner.Ledger(checkout).table(["tls"], runner.Digests(checkout)).splitlines()[1].split()

    assert (row[1], row[-4] in days, row[-3], row[-1]) == ("passed,", True, tested[:8], TESTED)


def test_a_release_needs_its_named_parts_and_those_whose_own_code_has_changed(run, runner, checkout):
    previous = commit(checkout)

    def missing_after(file, text="true # changed"):
        (checkout / file).parent.mkdir(parents=True, exist_ok=True)
        (checkout / file).write_text(text)
        return runner.Release(checkout, previous, runner.Digests(checkout)).missing(PARTS)

    assert missing_after("roles/main.yml") == ["tls"]
    assert missing_after("roles/dns_server/new.yml") == ["dns", "tls"]
    commit(checkout)
    run()
    assert missing_after("roles/main.yml", "# not their own code") == []
    assert missing_after("molecule/dns/tests/test.py", "false") == ["dns"]
    run()
    assert missing_after("docs/page.md") == ["dns"]


def test_the_verdict_names_each_part_whose_last_pass_is_from_before_the_previous_release(run, run_parts, runner, checkout):
    previous = commit(checkout)
    run()
    commit(checkout)

    def verdict():
        return runner.Release(checkout, previous, runner.Digests(checkout)).verdict([*PARTS, "acme"])

    assert f"({previous}): dns, tls, acme.\nA RELEASE STILL NEEDS: tls." in verdict()
    run_parts(checkout, ["tls"], 1, ["true"], again=True)
    assert f"({previous}): dns, acme.\nAll parts that a release needs have passed." in verdict()


@pytest.mark.parametrize(
    ("file", "again"),
    [("docs/page.md", []), ("molecule/tls/tests/test.py", ["tls"]), ("roles/main.yml", PARTS), ("roles/new.yml", PARTS)],
)
def test_a_change_repeats_the_parts_that_it_can_affect(run, checkout, file, again):
    run()
    (checkout / file).write_text("true # changed")

    assert run() == (True, again)


def test_a_pass_counts_only_for_its_release_of_the_server(run, monkeypatch, capsys):
    run()
    monkeypatch.setenv("LAB_VERSION", "2.99.0")

    assert [run(), run()] == [(True, PARTS), (True, [])]
    rows = [row.split() for row in capsys.readouterr().out.splitlines()[-4:]]
    assert [(row[0], row[-1]) for row in rows] == [(part, version) for part in PARTS for version in (TESTED, "2.99.0")]


def test_a_pass_counts_only_for_its_binary(run, monkeypatch, tmp_path_factory):
    binary = tmp_path_factory.mktemp("release") / "bao"
    binary.touch(0o755)
    monkeypatch.setenv("LAB_VERSION", "2.99.0")
    run()
    monkeypatch.setenv("LAB_BINARY", str(binary))

    for build in ("first", "second"):
        binary.write_text(f"#!/bin/sh\necho OpenBao v2.99.0, {build} build\n")
        assert [run(), run()] == [(True, PARTS), (True, [])]


def test_a_part_on_the_tested_release_ignores_the_release_of_the_lab(run_parts, checkout, monkeypatch, capsys):
    monkeypatch.setenv("LAB_VERSION", "2.99.0")

    assert run_parts(checkout, ["integration"], 1, ["sh", "-c", 'test -z "$LAB_VERSION"'])
    assert capsys.readouterr().out.split()[-1] == TESTED


def test_an_edit_during_the_run_does_not_affect_the_run(run, checkout):
    (checkout / "molecule/dns/tests/test.py").write_text(f"echo false > {checkout}/molecule/tls/tests/test.py")

    assert [run(), run()] == [(True, PARTS), (False, ["tls"])]


@pytest.mark.parametrize("ending", [signal.SIGTERM, signal.SIGINT], ids=lambda number: number.name)
def test_a_signal_ends_the_run_with_its_scenarios_and_their_hosts(checkout, ending):
    (checkout / ".ci").mkdir()
    for name in (".ci/parts.py", ".ci/parts.txt", ".ci/scenarios"):
        shutil.copy(ROOT / name, checkout / name)
    (checkout / "Makefile").write_text(
        "test-part:; .ci/scenarios $$PART; :\nlab-down:; touch artefacts/$$LAB_NAME.removed\n"
    )
    (molecule := checkout / ".ci/molecule").write_text(
        '#!/bin/sh\nln -s "$$ $PWD" artefacts/$PART.started\nexec sleep 600\n'
    )
    molecule.chmod(0o755)
    artefacts, environment = (
        checkout / "artefacts",
        os.environ | {"PATH": f".ci:{os.environ['PATH']}", "FIRST_LANE": "0", "KEEP": ""},
    )

    def started():
        return {link.stem: str(link.readlink()).split() for link in artefacts.glob("*.started")}

    with subprocess.Popen([sys.executable, checkout / ".ci/parts.py", *PARTS, "acme"], env=environment) as runner:
        try:
            wait_for(lambda: len(started()) == len(PARTS), 60, "a scenario in each lane")
        finally:
            runner.send_signal(ending)

    assert (runner.returncode, sorted(started())) == (1, PARTS)
    assert [(Path("/proc", pid).exists(), Path(copy).exists()) for pid, copy in started().values()] == [(False, False)] * 2
    assert sorted(file.stem for file in artefacts.glob("*.removed")) == ["lane0", "lane1"]
    assert not (artefacts / "parts/results.jsonl").exists(), "an interrupted part has not failed"


def test_a_skipped_test_fails_the_part(tmp_path):
    (tmp_path / "test_one.py").write_text("import pytest\ndef test_it(): pytest.skip('no browser')\n")

    result = subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "testkit.no_skips"],
        cwd=tmp_path, env=os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}, capture_output=True, text=True, check=False,
    )  # fmt: skip

    assert (result.returncode, "no browser" in result.stdout) == (1, True)


def test_only_the_scenario_that_follows_the_changelog_depends_on_it(runner):
    parts = ("new-release", "dns", "kill-site")

    assert [part for part in parts if runner.is_input("CHANGELOG.md", part)] == ["new-release"]


def test_each_scenario_and_each_walk_is_in_a_part(runner):
    elsewhere = {"default", "short", "vault-operations"}  # the part `test`, and `make test-vault`
    scenarios = {file.parent.name for file in ROOT.glob("molecule/*/molecule.yml")} - elsewhere
    walks = re.findall(r'Walk\(\s+"([\w-]+)"', "".join(file.read_text() for file in ROOT.glob("testkit/kills/*walks.py")))

    assert scenarios - {name for part in runner.PARTS for name in runner.scenarios_of(part)} == set()
    assert {f"kill-{walk}" for walk in walks} == {part for part in runner.PARTS if part.startswith("kill-")}


def test_each_path_in_the_table_of_parts_matches_a_file(runner):
    files = [str(file.relative_to(ROOT)) for file in project_files()]
    paths = {path for part in runner.PARTS.values() for path in part.own_code if not path.startswith((".", "molecule/"))}

    assert [path for path in paths if not fnmatch.filter(files, path) + fnmatch.filter(files, f"{path}/*")] == []


def test_make_and_the_weekly_workflow_get_all_parts(runner):
    listed = subprocess.check_output(["make", "--silent", "test-parts"], cwd=ROOT, text=True)

    assert listed.split() == list(runner.PARTS)
