"""Supports EGI's older layout, in which a user's folder is `secrets/<subject>/` and clients log in with the role `demo`."""

from collections.abc import Mapping
from copy import deepcopy
from fnmatch import fnmatchcase
from typing import Any

from ...module_utils.errors import DeclarationError

Json = Mapping[str, Any]

VARIABLE = "vault_config_older_folders"
POLICY = "older-folder"
SHARED = ("users", "vos")  # folders in secrets/ that do not belong to a single user
_EXTRA_POLICIES = {"personal": POLICY, "web": f"{POLICY}-web", "personal-vo": f"{POLICY}-web"}


def added_to(declared: Json) -> dict[str, Any]:
    """Return the option `declared` of the operation `configure`, with access to each user's older folder added.

    Raises:
        DeclarationError: a subject could have the name of a shared folder.
    """
    if not declared["older_folders"]:
        return dict(declared)
    declared = deepcopy(declared)

    def with_older_policies(names: list[str]) -> list[str]:
        return [*names, *sorted({_EXTRA_POLICIES[name] for name in names if name in _EXTRA_POLICIES})]

    roles = {(each["auth"], each["name"]): each for each in declared["roles"]}
    for key in roles.keys() & {("jwt", "personal"), ("oidc", "personal"), ("oidc", "web"), ("vo", "personal")}:
        settings = roles[key]["settings"]
        for pattern in settings["bound_claims"].get(settings["user_claim"], ["*"]):
            if any(fnmatchcase(name, pattern) for name in SHARED):
                raise DeclarationError(
                    f"With {VARIABLE}, the subject {pattern!r} would give access to other users' folders. Remove it."
                )
        settings["token_policies"] = with_older_policies(settings["token_policies"])
    for login in (declared["vo_template"], *declared["vo_template"]["more_logins"]):
        login["role_policies"] = with_older_policies(login["role_policies"])
    names = sorted({_EXTRA_POLICIES[each["name"]] for each in declared["policies"] if each["name"] in _EXTRA_POLICIES})
    policies = [{"name": name, "file": f"{name}.hcl", "variables": {}, "access": False} for name in names]
    demo = [] if ("jwt", "demo") in roles else [{**roles["jwt", "personal"], "name": "demo"}]
    return {**declared, "policies": [*declared["policies"], *policies], "roles": [*declared["roles"], *demo]}
