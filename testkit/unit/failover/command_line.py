"""Writes the checker's settings, and runs its command."""

import json
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.main import main
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Settings
from testkit.paths import ROOT

PROGRAM = str(ROOT / "plugins")


def write_settings(directory: Path, settings: Settings) -> Path:
    content: dict[str, Any] = {**asdict(settings), "state_dir": str(settings.state_dir)}
    content["check"] = content.pop("rules")
    file = directory / "settings.json"
    file.write_text(json.dumps(content))
    return file


def run_checker(file: Path, *arguments: str) -> int:
    return main(["--settings", str(file), *arguments])
