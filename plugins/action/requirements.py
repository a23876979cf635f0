"""Check that the collection's dependencies are installed on the controller. This file must not import any of them."""

import importlib.metadata
import re
import shutil
import sys
from pathlib import Path
from typing import Any, override

from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.module_utils.errors import install_advice

REQUIREMENTS = Path(__file__).resolve().parents[2] / "meta/requirements.txt"


def _parse_version(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version)]


def _package_problem(name: str, oldest: str) -> str:
    try:
        installed = importlib.metadata.version(name)
    except importlib.metadata.PackageNotFoundError:
        return f"{name} is missing"
    return f"{name} is {installed}, older than {oldest}" if _parse_version(installed) < _parse_version(oldest) else ""


class ActionModule(ActionBase):
    """Fails if gpg or a Python package of `meta/requirements.txt` is missing or too old, and says how to install it."""

    _requires_connection = False

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Check that the required Python packages and gpg are installed on the controller."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        required = re.findall(r"^([\w-]+)>=([\d.]+)", REQUIREMENTS.read_text(), re.MULTILINE)
        packages = [problem for name, oldest in required if (problem := _package_problem(name, oldest))]
        problems = [f"In {sys.executable}, {'; '.join(packages)}. {install_advice()}"] if packages else []
        if not shutil.which("gpg"):
            problems.append("gpg is not installed on this controller. Install gnupg.")
        return result | ({"failed": True, "msg": " ".join(problems)} if problems else {"changed": False})
