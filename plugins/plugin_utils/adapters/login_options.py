"""Finds what a task can log in with."""

import os
from pathlib import Path
from typing import Any

from ansible import constants

from ansible_collections.egi.secrets.plugins.plugin_utils.api.oidc_agent import Agent


def from_environment() -> dict[str, Any]:
    """Return `token` and `jwt`, each empty if it is not set, and `agent`: an `Agent`, or None if no account is set."""
    account = os.environ.get("OIDC_AGENT_ACCOUNT", "").strip()
    directory = Path(constants.DEFAULT_LOCAL_TMP)  # type: ignore[attr-defined]  # Ansible creates one for each run
    return {
        "token": os.environ.get("VAULT_TOKEN", "").strip(),
        "jwt": os.environ.get("OIDC_ACCESS_TOKEN", "").strip(),
        "agent": Agent(account, directory) if account else None,
    }
