"""Tries the inventory's own policy files after a release has passed its test, so that the release is not blamed."""

from collections.abc import Collection, Mapping
from pathlib import Path
from string import Template

from ...module_utils.common.backup_errors import ServerError
from ...module_utils.errors import SecretsError
from ..api.login import OPERATORS_AUTH
from ..api.server import Server
from ..reconcile import policies
from ..reconcile.declare import Declaration
from .sample_users import PERSONAL_SECRET, VO_SECRET, Users
from .steps import FAILED, NOT_TESTED, PASSED, Step

STEP = "Own policies"
_NOT_FOR_USERS = ("operator", "configurator", "service-")  # beginnings of the names of policies


def steps(root: Server, users: Users, declaration: Declaration, policy_dir: Path) -> list[Step]:
    """Return the result for the files in `policy_dir` that replace a built-in policy of users. Empty if there is none.

    Args:
        root: the temporary server, with its root token. It keeps some of these policies afterwards.
        users: its users, who have stored their secrets.
        declaration: its configuration, with the built-in policies.
        policy_dir: the inventory's directory of policies.
    """
    try:
        texts = {
            each.file: policies.read_template(policy_dir, each.name, each.file)
            for each in declaration.policies
            if not each.name.startswith(_NOT_FOR_USERS)
        }
        own = {file: text for file, text in texts.items() if text != declaration.templates[file]}
        return [_step(root, users, declaration, own, policy_dir)] if own else []
    except (SecretsError, ServerError) as error:
        return [Step(STEP, NOT_TESTED, f"Your own policy files were not tested. {error}")]


def _step(root: Server, users: Users, declaration: Declaration, own: Mapping[str, str], policy_dir: Path) -> Step:
    def names(files: Collection[str]) -> str:
        return " and ".join(str(policy_dir / file) for file in files)

    _write(root, declaration, own)
    if leaks := users.leaks():
        alone = {}
        for file, text in own.items():
            _write(root, declaration, {each: declaration.templates[each] for each in own} | {file: text})
            alone[file] = users.leaks()
        causes = {leak: names([file for file in own if leak in alone[file]] or own) for leak in leaks}
        found = (
            f"With {cause}: {' '.join(leak for leak in leaks if causes[leak] == cause)}"
            for cause in dict.fromkeys(causes.values())
        )
        return Step(STEP, FAILED, f"{' '.join(found)} The built-in policies prevent this. Correct or delete your copy.")
    if not (users.owner.may("GET", PERSONAL_SECRET) and users.member.may("GET", VO_SECRET)):
        text = f"Your own policy files were not tested, because with {names(own)}, a user cannot read the usual folders."
        return Step(STEP, NOT_TESTED, text)
    return Step(STEP, PASSED, f"With {names(own)}, only the owners can use their secrets.")


def _write(root: Server, declaration: Declaration, templates: Mapping[str, str]) -> None:
    """Replace the policies that are made from these files. Nobody uses the auth methods that this server lacks."""
    accessor = (root.read("sys/auth") or {})[f"{OPERATORS_AUTH}/"]["accessor"]
    for policy in (each for each in declaration.policies if each.file in templates):
        template = templates[policy.file]
        accessors = {name: "omitted" for name in Template(template).get_identifiers() if name.endswith("_accessor")}
        accessors[policies.accessor_variable(OPERATORS_AUTH)] = accessor
        text = policies.fill_in(policy.name, template, policy.variables, accessors)
        root.write(f"sys/policies/acl/{policy.name}", {"policy": text})
