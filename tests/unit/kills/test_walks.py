"""The checks at the end of the kill tests, with a simulated lab."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from testkit.kills import walks
from testkit.kills.recovery_walks import RECOVERY_WALKS
from testkit.lab.hosts import Response
from testkit.paths import ROOT


@pytest.fixture
def lab(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Any:
    """A mock lab with two correctly deployed nodes. `outputs` maps node → command substring → output of that command."""
    monkeypatch.setattr(walks, "serves", lambda _: [])
    monkeypatch.setattr(walks, "voters", lambda _: [])
    monkeypatch.setattr(walks, "shares_unseal", lambda _: [])
    (tmp_path / "unseal-bundle.json").write_text("bundle")
    output = {
        "log_level": 'log_level = "debug"',
        "cat ": "bundle",
        "nft": "elements = { 10.0.0.11, 10.0.0.12 }",
        "older": "",
    }
    outputs = {node: dict(output) for node in ("n1", "n2")}
    responses = {"sys/seal-status": Response(200, {"t": 2, "n": 3}), "auth/token/lookup-self": Response(403)}
    return SimpleNamespace(
        nodes=tuple(outputs),
        addresses={"n1": "10.0.0.11", "n2": "10.0.0.12", "vm": "10.0.0.40"},
        state=tmp_path,
        outputs=outputs,
        answers=responses,
        active=lambda: "n1",
        root_token=lambda: "root",
        bundle=lambda: {"threshold": 2, "shares": [1, 2, 3]},
        api=lambda _, __, path, **___: responses[path],
        ssh=lambda node, command, **_: next(text for part, text in outputs[node].items() if part in command),
    )


def problems(lab: Any, walk: str) -> list[str]:
    return walks.WALKS[walk].check(lab, ("-e", '{"vault_server_log_level": "debug"}'))


@pytest.mark.parametrize("walk", walks.WALKS)
def test_a_complete_cluster_passes(lab: Any, walk: str) -> None:
    assert problems(lab, walk) == []


@pytest.mark.parametrize(
    ("walk", "command", "output", "problem"),
    [
        ("site", "cat ", "", "n2 has another bundle"),
        ("rekey", "cat ", "old", "n2 has another bundle"),
        ("upgrade-cluster", "log_level", 'log_level = "info"', 'n2 has log_level = "info", not debug'),
        ("upgrade-cluster", "older", "older", "n2 was not restarted after the change"),
        ("replace-site", "nft", "{ 10.0.0.11, 10.0.0.40 }", "the cluster port of n2 admits ['n1', 'vm']"),
    ],
)
def test_a_node_that_missed_the_change_is_reported(lab: Any, walk: str, command: str, output: str, problem: str) -> None:
    lab.outputs["n2"][command] = output
    assert problems(lab, walk) == [problem]


def test_a_valid_first_root_token_is_found(lab: Any) -> None:
    lab.answers["auth/token/lookup-self"] = Response(200)
    assert problems(lab, "site") == ["the first root token is not revoked"]


def test_a_server_with_the_old_threshold_is_found(lab: Any) -> None:
    lab.answers["sys/seal-status"] = Response(200, {"t": 3, "n": 3})
    assert problems(lab, "rekey") == ["the server needs 3 of 3 shares, and the bundle has other numbers"]


@pytest.mark.parametrize("walk", (walks.WALKS | RECOVERY_WALKS).values(), ids=lambda walk: walk.name)
def test_the_playbooks_and_modules_of_a_kill_test_exist(walk: walks.Walk) -> None:
    paths = [f"playbooks/{playbook}" for step in walk.steps for playbook in (step.playbook, *step.also)]
    plugins = {file.stem for kind in ("action", "modules") for file in (ROOT / "plugins" / kind).glob("*.py")}
    assert [path for path in paths if not (ROOT / path).exists()] == []
    assert set(walk.must_kill) - plugins <= {"systemd_service"}
