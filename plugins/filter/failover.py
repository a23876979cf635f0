"""Filters for the failover checkers: settings and files from the inventory, and their reports."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.operate import planned

# The program that runs on the nodes also validates its settings here.
_PROGRAM = Path(__file__).resolve().parents[2] / "roles/endpoint_failover/files"

HostVars = Mapping[str, Any]


def failover_settings(host: HostVars, hosts: Iterable[HostVars]) -> dict[str, Any]:
    """Return the settings for the checker of one host.

    Args:
        host: variables of the host.
        hosts: variables of all members of the cluster.

    Returns:
        Content of the settings file.
    """
    names = [
        {
            "name": each["name"],
            "port": each["port"],
            "candidates": each["candidates"],
            "servers": each.get("dns_servers") or host["endpoint_failover_dns_servers"],
            "primary": each.get("dns_primary") or host["endpoint_failover_dns_primary"],
            "dyndns": {
                "url": each.get("dyndns_url") or host["endpoint_failover_dyndns_url"],
                "host": each.get("dyndns_host") or each["name"],
                "secret_file": f"/etc/endpoint-failover/dyndns/{each['name']}",
                "address": host["endpoint_failover_dyndns_address"],
                "ca_file": "/etc/endpoint-failover/dyndns-ca.crt" if host["endpoint_failover_dyndns_ca_file"] else "",
            },
        }
        for each in host["endpoint_failover_names"]
    ]
    return {
        "observer": host["site_name"],
        "sites": {each["site_name"]: {"address": each["endpoint_address"]} for each in hosts},
        "names": names,
        "cluster": {
            "role_id_file": "/etc/endpoint-failover/role-id",
            "secret_id_file": "/etc/endpoint-failover/secret-id",
        },
        "ca_file": "/etc/endpoint-failover/ca.crt",
        "state_dir": "/var/lib/endpoint-failover",
        "check": host["endpoint_failover_check"],
        "fence_file": "/run/endpoint-failover/fence" if host["endpoint_failover_fence"] else "",
        "textfile": "/var/lib/secrets-metrics/checker/checker.prom",
    }


def failover_problems(settings: Mapping[str, Any]) -> list[str]:
    """Return what is wrong with the settings of a checker, as sentences."""
    if str(_PROGRAM) not in sys.path:
        sys.path.append(str(_PROGRAM))
    from endpoint_failover.errors import SettingsError  # noqa: PLC0415 - needs the path above
    from endpoint_failover.settings import parse  # noqa: PLC0415

    try:
        parse(settings)
    except SettingsError as error:
        return str(error).splitlines()
    return []


def failover_secret_files(secrets: Mapping[str, str], directory: str) -> list[dict[str, str]]:
    """Return files with one secret each, which only the checker can read, for the module host_files.

    Args:
        secrets: file name → secret.
        directory: directory of the files.
    """
    return [
        {
            "path": f"{directory}/{name}",
            "secret_content": f"{secret}\n",
            "owner": "endpoint-failover",
            "group": "endpoint-failover",
            "mode": "0600",
        }
        for name, secret in secrets.items()
    ]


def failover_report(hosts: Iterable[HostVars]) -> dict[str, Any]:
    """Return the most reliable report of a checker; empty if there is none.

    Args:
        hosts: variables of the hosts, with the result of read-status.yml.
    """
    return dict(planned.freshest(planned.checker_reports(hosts)) or {})


def checker_report(result: Mapping[str, Any]) -> dict[str, Any]:
    """Return the checker's report from a task result; empty if there is none."""
    return dict(planned.report_in(result) or {})


class FilterModule:
    """Filters for the failover checkers."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters by name."""
        return {
            "failover_settings": failover_settings,
            "failover_problems": failover_problems,
            "failover_secret_files": failover_secret_files,
            "failover_report": failover_report,
            "checker_report": checker_report,
            "move_problems": planned.move_problems,
        }
