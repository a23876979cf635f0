"""Finds options, settings and releases of Ansible with which a playbook of this collection is not safe."""

import sys
from collections.abc import Collection, Iterator
from pathlib import Path

from ansible import constants, context

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.controller_versions import (
    ANSIBLE,
    ansible_version,
    dotted,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.typed_input import Finding

_PLAYBOOKS = Path(__file__).resolve().parents[3] / "playbooks"
_PREFIX = "egi.secrets."


def findings() -> Iterator[Finding]:
    """Find options that skip tasks.

    Our tasks have no tags. If another playbook imports ours, its tags select all our tasks or none, which is safe.
    """
    options, named = context.CLIARGS, bool(_command_line_playbooks())
    only, skipped = set(options.get("tags") or ("all",)), set(options.get("skip_tags") or ())
    # Skipping `always` or `tagged` is also unsafe, because Ansible tags its role argument validation with `always`.
    if named and (not only & {"all", "untagged"} or skipped & {"all", "untagged", "always", "tagged"}):
        yield Finding(
            "This playbook has no tags, so its tasks would be skipped. Run it without --tags and --skip-tags (tags in "
            "ansible.cfg). For a part of egi.secrets.site, run that part's playbook, such as egi.secrets.deploy.config.",
            fatal=True,
        )
    if options.get("start_at_task"):
        yield Finding(
            "--start-at-task skips the checks and the lock of egi.secrets. Run the playbook without it: that is safe, "
            "also after a failure.",
            fatal=named,
        )


def settings() -> Iterator[Finding]:
    """Find settings with which a playbook would fail halfway. They stop only the playbooks that apply the inventory."""
    if constants.DEFAULT_PRIVATE_ROLE_VARS:  # type: ignore[attr-defined]  # Ansible sets this on import
        yield Finding(
            "The playbooks read the variables of their roles, so they can fail halfway with private_role_vars. Remove that "
            "setting from ansible.cfg, and ANSIBLE_PRIVATE_ROLE_VARS from the environment.",
            fatal=False,
            ignored=True,
        )


def old_release() -> Iterator[Finding]:
    """Report a patch release that lacks security fixes. It stops only a deployment, because an operation can be urgent."""
    if ansible_version() < ANSIBLE:
        yield Finding(
            f"ansible-core {dotted(ansible_version())} has the vulnerability CVE-2026-130644. "
            f"Run: {sys.executable} -P -m pip install --upgrade 'ansible-core>={dotted(ANSIBLE)}'",
            fatal=any(name == "site" or name.startswith("deploy.") for name in _command_line_playbooks()),
        )


def left_out_nodes(nodes: Collection[str], in_run: Collection[str]) -> Iterator[Finding]:
    """Report a --limit that excludes all nodes, because the playbook would then succeed without doing anything."""
    named = _command_line_playbooks()
    if named and all(name.startswith(("operate.", "migrate.")) for name in named) and set(nodes).isdisjoint(in_run):
        yield Finding("--limit leaves out all hosts of the group vault. Run this playbook without --limit.", fatal=True)


def _command_line_playbooks() -> list[str]:
    """Return the names of the playbooks being run, such as operate.unseal; empty if any is from outside this collection."""
    names = []
    for argument in context.CLIARGS.get("args") or ():
        path = Path(argument).resolve()
        if path.is_relative_to(_PLAYBOOKS):
            names.append(".".join(path.relative_to(_PLAYBOOKS).with_suffix("").parts))
        elif argument.startswith(_PREFIX):
            names.append(argument.removeprefix(_PREFIX))
        else:
            return []
    return names
