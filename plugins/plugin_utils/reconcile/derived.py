"""Adds the objects that follow from the inventory's service accounts, older folders and services to a declaration."""

from collections.abc import Mapping
from typing import Any

from . import older_folders, programs, secret_settings, settings


def added_to(given: Mapping[str, Any]) -> dict[str, Any]:
    """Return the option `declared` of `configure` with the objects that follow from it, and with its secrets separated."""
    declared = older_folders.added_to(programs.added_to(given))
    declared["auth"] = list(map(secret_settings.separated, declared["auth"]))
    declared["policies"] = [*declared["policies"], *settings.service_policies(declared["services"])]
    declared["roles"] = [*declared["roles"], *settings.service_roles(declared["services"])]
    return declared
