"""Chooses the active node of a lab.

A step-down alone cannot do that. Raft elects the voter with the longest log, which is usually the nearest standby, so the
leadership can alternate between two sites without ever reaching the third.
"""

from collections.abc import Collection

from testkit.lab.hosts import Lab
from testkit.waiting import happens_within, wait_for


def make_active(lab: Lab, jwt: str, wanted: Collection[str], members: Collection[str] = Lab.nodes) -> None:
    """Make one of the wanted nodes active.

    The other standbys are paused meanwhile, so a generic name can move away from them.

    Args:
        lab: the lab.
        jwt: an operator's access token.
        wanted: inventory names. Together with the active node, these nodes must be a quorum.
        members: inventory names of all members.
    """
    before = lab.active(members)
    if before in wanted:
        return

    def wanted_is_active() -> bool:
        return any(lab.api(name, "GET", "sys/health").status == 200 for name in wanted)

    def has_moved() -> bool:
        if wanted_is_active():  # a former active node forwards requests, so a second step-down would reach its successor
            return True
        # A login is a write, so the log of the paused nodes is then shorter than that of a wanted node.
        login = lab.api(before, "POST", "auth/jwt/login", {"jwt": jwt, "role": "operator"})
        lab.api(before, "PUT", "sys/step-down", token=login.body.get("auth", {}).get("client_token", ""))
        return happens_within(wanted_is_active, 10)

    paused = [f"{lab.resource}-{name}" for name in members if name not in (before, *wanted)]
    for container in paused:
        lab.podman("pause", container)
    try:
        wait_for(has_moved, 120, f"{' or '.join(wanted)} to become active")
    finally:
        for container in paused:
            lab.podman("unpause", container)
    assert lab.active(members) in wanted
