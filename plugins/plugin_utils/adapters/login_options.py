"""Finds what a task can log in with."""

import os
from pathlib import Path

from ansible import constants

from ansible_collections.egi.secrets.plugins.plugin_utils.api.oidc_agent import Agent
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login


def from_environment() -> Login:
    """Return the credentials in the environment, for the role `operator`."""
    account = os.environ.get("OIDC_AGENT_ACCOUNT", "").strip()
    directory = Path(constants.DEFAULT_LOCAL_TMP)  # type: ignore[attr-defined]  # Ansible creates one for each run
    return Login(
        token=os.environ.get("VAULT_TOKEN", "").strip(),
        jwt=os.environ.get("OIDC_ACCESS_TOKEN", "").strip(),
        agent=Agent(account, directory) if account else None,
    )
