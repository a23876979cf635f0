"""Progress lines and final advice describe what a run has really done."""

from types import SimpleNamespace

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.egi.secrets.plugins.callback import brief
from testkit.paths import ROOT


@pytest.mark.parametrize(
    ("action", "event", "expected"),
    [("command", "ok", ["... Remove the member"]), ("command", "skipped", []), ("egi.secrets.show", "ok", [])],
)
def test_a_log_file_shows_a_conditional_task_only_if_it_ran_and_is_not_a_report(monkeypatch, action, event, expected):
    printed = []
    monkeypatch.setenv("TERM", "dumb")
    monkeypatch.setenv(brief.terminal.HAS_PROGRESS, "")
    monkeypatch.setattr(brief.terminal, "say", printed.append)
    callback = brief.CallbackModule()
    callback.progress_at = float("-inf")
    task = SimpleNamespace(name="Remove the member", action=action, when=["leaving"], loop=None, loop_with=None)

    callback.begin_task(task)
    getattr(callback, f"v2_runner_on_{event}")(SimpleNamespace(task=task, result={}))

    assert printed == expected


@pytest.mark.parametrize(
    ("unseal", "advised"),
    [
        ({"nodes": [{"sealed": False}, {"sealed": True}]}, True),
        ({"nodes": [{"sealed": False}, {"sealed": None}]}, True),
        ({"nodes": [{"sealed": False}, {"sealed": False}]}, False),
        ({"skipped": True}, False),
    ],
)
def test_a_restore_advises_to_unseal_only_if_a_node_may_be_sealed(unseal, advised):
    tasks = DataLoader().load_from_file(str(ROOT / "roles/recovery/tasks/restore-end.yml"), trusted_as_template=True)
    (task,) = (task for task in tasks if task["name"] == "Print the next steps")
    variables = {
        **task["vars"],
        "groups": {"vault": ["one", "two"]},
        "__recovery_first_node": "one",
        "endpoint_failover_declared": {"settings": {"names": ["vault.example.org"]}},
        "endpoint_failover_pointed": {"message": ""},
        "vault_cluster_preflight": {"nodes": [{"sealed": "nodes" in unseal}] * 2},
        "vault_cluster_unseal": unseal,
    }

    message = Templar(DataLoader(), variables=variables).template(task["egi.secrets.show"]["msg"])

    assert ("egi.secrets.operate.unseal" in message) is advised
    assert "run egi.secrets.site" in message
