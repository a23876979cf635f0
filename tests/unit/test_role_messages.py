"""Messages of the roles, rendered by Ansible itself."""

from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from testkit.paths import ROOT

ROLES = ROOT / "roles"
ROLE = ROLES / "vault_cluster"
KEY = {"before": {"term": 1, "install_time": "2026-11-23T10:00:00Z", "encryptions": 4711}, "after": {"term": 2}}


def render(text: object, *, check_mode: bool = False, role: str = "vault_cluster", **variables: Any) -> Any:
    """Render a text with the role's own variables."""
    own = variables_of(role)
    return Templar(DataLoader(), variables={**own, "ansible_check_mode": check_mode, **variables}).template(text)


def variables_of(role: str) -> dict[str, Any]:
    """Return a role's own variables, not rendered yet."""
    files = sorted((ROLES / role / "vars").rglob("*.yml"))
    loaded = [DataLoader().load_from_file(str(file), trusted_as_template=True) for file in files]
    return {name: value for each in loaded for name, value in each.items()}


def message_of(file: str) -> object:
    """Return the message that a task file prints, before it is rendered."""
    tasks = DataLoader().load_from_file(str(ROLE / "tasks" / file), trusted_as_template=True)
    return next(task["ansible.builtin.debug"]["msg"] for task in tasks if "ansible.builtin.debug" in task)


def rotation(*, check_mode: bool = False, interval: object = None) -> list[str]:
    rotated = {**KEY, "automatic": {"enabled": True, "max_operations": 3865470566, "interval": interval}}
    shown: list[str] = render(message_of("rotate-encryption-key.yml"), check_mode=check_mode, vault_cluster_rotated=rotated)
    return shown


def discarded(*, cancelled: bool, check_mode: bool) -> list[str]:
    text = message_of("discard-root.yml")
    seen: dict[str, Any] = {
        "vault_cluster_root_token": {"messages": [], "record": "{}"},
        "__vault_cluster_cancelled": {"changed": cancelled},
    }
    shown: list[str] = render(text, check_mode=check_mode, **seen)
    return shown


def test_rotation_reports_the_previous_and_the_new_key() -> None:
    assert "4711 times. New data is now encrypted with key 2. Stored data" in rotation()[0]


def test_check_mode_reports_the_key_without_rotating_it() -> None:
    assert "Encryption key 1 of" in rotation(check_mode=True)[0]
    assert "4711 times. New data would be encrypted with key 2. Stored data" in rotation(check_mode=True)[0]


@pytest.mark.parametrize(("interval", "expected"), [("2160h0m0s", " or 2160h0m0s."), (0, "."), (None, "."), ("", ".")])
def test_the_message_describes_the_automatic_key_rotation(interval: object, expected: str) -> None:
    """The interval is a Go duration. Zero or an empty value means that there is no time-based rotation."""
    message = f"The server rotates the key automatically after 3865470566 operations{expected}"
    assert rotation(interval=interval)[1] == message


@pytest.mark.parametrize(
    ("cancelled", "check_mode", "expected"),
    [
        (True, False, ["The attempt in progress is cancelled."]),
        (True, True, ["The attempt in progress would be cancelled."]),
        (False, True, []),
    ],
)
def test_discard_root_reports_a_cancelled_attempt(cancelled: bool, check_mode: bool, expected: list[str]) -> None:
    assert discarded(cancelled=cancelled, check_mode=check_mode) == expected


def test_discard_root_reports_what_the_next_run_will_revoke() -> None:
    message = discarded(cancelled=False, check_mode=False)[0]
    assert "To revoke the token, run egi.secrets.operate.generate_root" in message


UNSEALED, SEALED = {"health": {"sealed": False}, "leader": {"is_self": False}}, {"health": {"sealed": True}, "leader": None}
ACTIVE, SILENT = {"health": {"sealed": False}, "leader": {"is_self": True}}, {"health": None, "leader": None}


@pytest.mark.parametrize(
    ("servers", "skipped"),
    [
        ([ACTIVE, UNSEALED, UNSEALED], False),
        ([UNSEALED, UNSEALED, SEALED], False),  # an election: requests wait for the new leader
        ([ACTIVE, SEALED, SEALED], False),  # the first node of a new cluster
        ([UNSEALED, SEALED, SEALED], True),
        ([SEALED, SEALED, SILENT], True),
    ],
)
def test_only_a_cluster_that_waits_for_shares_is_left_unconfigured(servers: list[dict[str, Any]], skipped: bool) -> None:
    hosts = {f"n{number}": {"vault_config_member": {"server": server}} for number, server in enumerate(servers)}
    play: dict[str, Any] = {"hostvars": hosts, "ansible_play_hosts": list(hosts), "groups": {"vault": list(hosts)}}
    text = variables_of("vault_config")["__vault_config_not_ready"]
    messages = render(text, role="vault_config", vault_config_issuer="https://provider.test", **play)
    assert bool(messages) is skipped
