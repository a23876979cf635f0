"""Unseal bundles with invented shares, and nodes that they belong to."""

import base64
from dataclasses import replace

from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import SealStatus
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import NodeState
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle, RootToken
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.initialise import Plan
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Retired, Share

PLAN = Plan("test", [Operator("alice", "a", 2), Operator("bob", "b", 1)], 3, "bob")
PEOPLE = ("alice", "bob", "carol")


def message(seed: str) -> str:
    return base64.b64encode(b"\x84" + seed.encode()).decode()


def make_bundle(seed: str = "a", *, threshold: int = 2, revoked_at: str | None = None) -> Bundle:
    shares = tuple(
        Share(index, name, f"{index:040X}", message(f"{seed}{index}"))
        for index, name in enumerate(("alice", "bob", "carol"), start=1)
    )
    token = RootToken("alice", f"{1:040X}", message(f"{seed}root"), revoked_at)
    return Bundle("test", "2026-11-22T23:00:00Z", threshold, shares, token)


def restore_ids(**known):
    return {"has_raft_data": True, "restore_ids": {"of_data": "", "left_behind": "", "abandoned": ""} | known}


def rekeyed(old, seed):
    return replace(
        old, shares=make_bundle(seed).shares, serial=old.serial + 5, replaces=(*old.replaces, Retired(old.bundle_id, 2, 3))
    )


OLD = make_bundle("a")
NEW = rekeyed(OLD, "b")
RESTORED = bundles.restored(OLD, NEW, "")


def node_in_role(name: str, role: str, *, threshold: int = 3, shares: int = 3) -> NodeState:
    if role == "unreachable":
        return NodeState(name, role, None, f"{name} cannot be reached.")
    if role == "uninitialised":
        return NodeState(name, role, SealStatus(False, True, 0, 0, 0, "", "", "2.7.2"))
    return NodeState(name, role, SealStatus(True, role == "sealed", threshold, shares, 0, "", "", "2.7.2"))


def share_message(key: str, index: int) -> str:
    return base64.b64encode(b"\x84" + f"{key}:{index}".encode()).decode()


def first_bundle() -> Bundle:
    shares = tuple(Share(i, name, name.upper(), share_message("k0", i)) for i, name in enumerate(PEOPLE, start=1))
    token = RootToken("alice", "ALICE", share_message("root", 1), None)
    return Bundle("test", "2026-11-22T23:00:00Z", 2, shares, token)
