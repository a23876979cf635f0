"""The `packages` action plugin, tested with the real dpkg-query on a temporary database and a mock apt."""

import os
import subprocess
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from ansible.errors import AnsibleActionFail

from ansible_collections.egi.secrets.plugins.action.packages import ActionModule

INSTALLED = "install ok installed"
FAILED = {"failed": True, "msg": "apt has failed"}


class Host:
    """A mock host. Each call of apt takes the next entry of `results`: its result and the new state of the packages."""

    def __init__(self, database: Path) -> None:
        self.database = database
        self.results: list[tuple[dict[str, Any], dict[str, str]]] = []
        self.calls: list[dict[str, Any]] = []
        self.path = os.environ["PATH"]
        self.has({})

    def has(self, states: dict[str, str]) -> None:
        fields = "Version: 1\nArchitecture: all\nMaintainer: nobody\nDescription: none\n"
        (self.database / "status").write_text(
            "".join(f"Package: {name}\nStatus: {state}\n{fields}\n" for name, state in states.items())
        )

    def apt(self, _module: str, options: dict[str, Any], **_: object) -> dict[str, Any]:
        self.calls.append(options)
        result, states = self.results.pop(0)
        self.has(states)
        return result

    def shell(self, command: str, **_: object) -> dict[str, Any]:
        environment = {"PATH": self.path, "DPKG_ADMINDIR": str(self.database)}
        result = subprocess.run(["/bin/sh", "-c", command], env=environment, capture_output=True, text=True, check=False)
        return {"rc": result.returncode, "stdout": result.stdout, "stderr": result.stderr}

    def packages(self, *names: str, check_mode: bool = False, **options: object) -> dict[str, Any]:
        task = mock.Mock(args={"names": list(names), **options}, check_mode=check_mode, async_val=0)
        action = ActionModule(task, mock.Mock(), mock.Mock(), mock.Mock(), mock.Mock())
        with mock.patch.multiple(action, _execute_module=self.apt, _low_level_execute_command=self.shell):
            return action.run(task_vars={})


@pytest.fixture
def host(tmp_path: Path) -> Host:
    return Host(tmp_path)


def test_a_host_that_has_its_packages_needs_no_mirror(host: Host) -> None:
    host.has({"cron": INSTALLED, "nginx": "hold ok installed"})
    assert (host.packages("cron", "nginx"), host.calls) == ({"changed": False, "missing": []}, [])


def test_check_mode_names_unknown_and_removed_packages(host: Host) -> None:
    host.has({"cron": INSTALLED, "nginx": "deinstall ok config-files"})
    result = host.packages("cron", "nginx", "curl", check_mode=True)
    assert (result["changed"], result["missing"], host.calls) == (True, ["nginx", "curl"], [])


def test_a_missing_package_is_installed_without_its_service(host: Host) -> None:
    host.results = [({"changed": True}, {"nginx": INSTALLED})]
    assert host.packages("nginx", start_services=False) == {"changed": True, "missing": ["nginx"]}
    assert [call["policy_rc_d"] for call in host.calls] == [101]


def test_recent_but_empty_package_lists_are_updated(host: Host) -> None:
    host.results = [(FAILED, {}), ({"changed": True}, {"cron": INSTALLED})]
    assert host.packages("cron") == {"changed": True, "missing": ["cron"]}
    assert host.calls[-1] == {"name": ["cron"], "install_recommends": False, "update_cache": True}


def test_a_failed_script_of_a_package_fails_the_task(host: Host) -> None:
    host.results = [(FAILED, {"cron": "install ok half-configured"}), ({"changed": False}, {})]
    assert host.packages("cron")["failed"]


def test_a_host_without_dpkg_is_reported(host: Host) -> None:
    host.path = "/nonexistent"
    with pytest.raises(AnsibleActionFail, match="dpkg-query cannot list"):
        host.packages("cron")


def time_service(host: Host, unit: str = "", process: bool = False) -> dict[str, Any]:
    """Request the package time-daemon.

    `unit` is the state of systemd-timesyncd, and `process` is whether another time daemon is running.
    """
    for name, script in {"systemctl": f"echo {unit}", "pgrep": f"exit {int(not process)}"}.items():
        (host.database / name).write_text(f"#!/bin/sh\n{script}\n")
        (host.database / name).chmod(0o755)
    host.path = f"{host.database}:{host.path}"
    return host.packages("time-daemon")


def test_a_host_without_a_time_service_gets_one(host: Host) -> None:
    host.has({"chrony": "deinstall ok config-files\nProvides: time-daemon"})
    host.results = [({"changed": True}, {}), ({"changed": True}, {})]
    assert time_service(host) == {"changed": True, "missing": ["systemd-timesyncd"]}
    assert [call["name"] for call in host.calls] == [["systemd-timesyncd"], "systemd-timesyncd"]


def test_a_time_service_that_is_off_is_started(host: Host) -> None:
    host.has({"systemd-timesyncd": f"{INSTALLED}\nProvides: time-daemon"})
    host.results = [({"changed": True}, {})]
    assert time_service(host, "disabled")["changed"]
    assert host.calls == [{"name": "systemd-timesyncd", "enabled": True, "state": "started", "no_block": True}]


@pytest.mark.parametrize(
    ("packages", "unit", "process"),
    [
        ({"chrony": f"{INSTALLED}\nProvides: time-daemon"}, "", False),
        ({}, "", True),
        ({}, "masked", False),
        ({}, "enabled", False),
    ],
)
def test_an_existing_time_service_is_not_changed(host: Host, packages: dict[str, str], unit: str, process: bool) -> None:
    host.has(packages)
    assert (time_service(host, unit, process)["changed"], host.calls) == (False, [])


def test_without_a_mirror_a_missing_time_service_is_only_a_warning(host: Host) -> None:
    host.results = [(FAILED, {}), (FAILED, {})]
    with mock.patch("ansible.utils.display.Display.warning") as warning:
        assert time_service(host) == {"changed": False, "missing": []}
    assert "has no time service" in warning.call_args.args[0]
