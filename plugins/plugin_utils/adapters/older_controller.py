"""Keeps an older version of this collection from undoing what a newer one has deployed."""

from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.node import version

_ALLOW_OLDER_VARIABLE = "egi_secrets_allow_older"


def refusal(deployed: str, variables: Mapping[str, Any], render: Callable[[Any], Any]) -> str:
    """Return an error message if this collection is older than the `deployed` version, or else an empty string.

    egi_secrets_allow_older disables the check. `render` evaluates the templates in that variable.
    """
    problem = version.problem(deployed)
    if not problem or values.boolean(render(variables.get(_ALLOW_OLDER_VARIABLE, False))):
        return ""
    return f"{problem} In an emergency, or to go back to this version, add -e {_ALLOW_OLDER_VARIABLE}=true."
