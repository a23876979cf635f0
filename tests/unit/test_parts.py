"""The runner of `make test-full`, on a small repository whose parts are shell commands."""

import os
import runpy
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT
from testkit.server_versions import TESTED
from testkit.waiting import wait_for

PARTS = ["dns", "tls"]


@pytest.fixture(autouse=True)
def tested_release(monkeypatch):
    monkeypatch.delenv("LAB_VERSION", raising=False)
    monkeypatch.delenv("LAB_BINARY", raising=False)


@pytest.fixture(scope="module")
def run_parts():
    return runpy.run_path(str(ROOT / ".ci/parts.py"))["run_parts"]


@pytest.fixture
def checkout(tmp_path):
    files = {".gitignore": "/artefacts\n/.venv\n/.cache\n", "roles/main.yml": "", "docs/page.md": ""}
    for name, text in (files | {f"molecule/{part}/tests/test.py": "true" for part in PARTS}).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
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


def test_the_verdict_names_parts_that_have_failed_or_have_not_run(run, checkout):
    (checkout / "molecule/dns/tests/test.py").write_text("false")
    run()
    runner = runpy.run_path(str(ROOT / ".ci/parts.py"))

    def verdict(*parts):
        return runner["Ledger"](checkout).verdict(runner["digests"](checkout, parts))

    assert ": dns, acme." in verdict("dns", "tls", "acme")
    assert "NOT PASSED" not in verdict("tls")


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
    for name in (".ci/parts.py", ".ci/scenarios"):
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


def test_only_the_scenario_that_follows_the_changelog_depends_on_it():
    is_input = runpy.run_path(str(ROOT / ".ci/parts.py"))["is_input"]

    assert [part for part in ("new-release", "dns", "kill-site") if is_input("CHANGELOG.md", part)] == ["new-release"]
