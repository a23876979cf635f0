"""Finds what a task can log in with."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ansible import constants

from ansible_collections.egi.secrets.plugins.module_utils.client.oidc_agent import Agent
from ansible_collections.egi.secrets.plugins.plugin_utils import old_names


def of_task(variables: Mapping[str, Any], render: Callable[[Any], Any]) -> dict[str, Any]:
    """Return `token` and `jwt` as `old_names.login` does, and `agent`: an `Agent`, or None if no account is set."""
    account = os.environ.get("OIDC_AGENT_ACCOUNT", "").strip()
    directory = Path(constants.DEFAULT_LOCAL_TMP)  # type: ignore[attr-defined]  # Ansible creates one for each run
    return {**old_names.login(variables, render), "agent": Agent(account, directory) if account else None}
