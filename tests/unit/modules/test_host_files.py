"""The module host_files does not log the contents of files."""

import json
import runpy
from pathlib import Path

import pytest
from ansible.module_utils import basic

from testkit.paths import ROOT

MODULE = ROOT / "plugins/modules/host_files.py"


def test_no_content_is_written_to_the_journal(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    logged: list[str] = []
    monkeypatch.setattr(basic.AnsibleModule, "log", lambda _, message, log_args=None: logged.append(f"{message} {log_args}"))
    files = [{"path": f"{tmp_path}/server.key", "secret_content": "first line\nsecond line\n"}]
    files += [{"path": f"{tmp_path}/server.hcl", "content": "first line\nsecond line of the settings\n"}]
    arguments = {"ANSIBLE_MODULE_ARGS": {"files": files, "_ansible_check_mode": True}}
    monkeypatch.setattr(basic, "_ANSIBLE_ARGS", json.dumps(arguments).encode())
    monkeypatch.setattr(basic, "_ANSIBLE_PROFILE", "legacy", raising=False)
    with pytest.raises(SystemExit):
        runpy.run_path(str(MODULE), run_name="__main__")
    assert "server.key" in logged[0]
    assert "second line" not in "".join(logged)
