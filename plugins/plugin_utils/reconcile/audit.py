"""Audit devices of HashiCorp Vault, which are enabled through its API. OpenBao has them in its configuration file."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..api.server import Server
from .compare import same


@dataclass(frozen=True)
class AuditChanges:
    """Result for the audit devices.

    Attributes:
        enabled: names of devices that were enabled, or would be in check mode.
        foreign: names of devices that are not declared. They stay enabled.
        notes: messages for the operator.
    """

    enabled: list[str] = field(default_factory=list)
    foreign: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


def enable(server: Server, devices: Iterable[Mapping[str, Any]], *, check_mode: bool) -> AuditChanges:
    """Enable missing audit devices. Devices are never disabled, because their logs are evidence.

    Args:
        server: the API, with a token that may enable audit devices.
        devices: `name`, `type` and `options` of each device. If there are none, no request is made.
        check_mode: change nothing.

    Raises:
        RefusedError: the server cannot use a device, for example because it cannot write to the file.
    """
    declared = {
        each["name"]: {"type": each["type"], "options": {key: str(value) for key, value in each["options"].items()}}
        for each in devices
    }
    if not declared:
        return AuditChanges()
    live = {path.rstrip("/"): found for path, found in (server.read("sys/audit") or {}).items()}
    missing = [name for name in declared if name not in live]
    if not check_mode:
        for name in missing:
            server.write(f"sys/audit/{name}", declared[name])
    notes = [
        f"The audit device {name} differs from vault_server_audit_devices in its type or options, which cannot be changed. "
        "Declare the new device under another name."
        for name, device in declared.items()
        if name in live and not all(same(value, live[name].get(key)) for key, value in device.items())
    ]
    return AuditChanges(missing, sorted(live.keys() - declared.keys()), notes)
