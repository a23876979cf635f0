"""Checks the hosts of teams, and the settings of the role team_host."""

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from .declaration import Team

_SERVICE = re.compile(r"https://[A-Za-z0-9.-]+(:[0-9]{1,5})?/?")
_CERTIFICATE = re.compile(r"[a-z0-9]([a-z0-9.-]*[a-z0-9])?")
_ROTATION_DAYS = range(1, 3650 + 1)
_READ_MINUTES = range(720 + 1)


@dataclass(frozen=True, kw_only=True)
class Settings:
    """The variables `team_host_*` of one host. `certificates` has only the names."""

    root_password: bool
    rotation_days: int
    read_minutes: int
    service: str
    certificates: Sequence[str]


def setting_problems(host: str, settings: Settings, teams: Sequence[Team]) -> Iterator[str]:
    """Yield a message for each mistake in the settings of a host in the group team_hosts."""
    own, names = [team for team in teams if host in team.hosts], list(settings.certificates)
    if not own:
        yield f"{host} is in the group team_hosts, but not in the `hosts` of a team in team_secrets_teams."
    if settings.root_password and any(not team.root_readers for team in own):
        yield (
            "Nobody could read the new root password: `root_readers` is empty. Name a member, or set "
            "team_host_root_password to false."
        )
    if settings.rotation_days not in _ROTATION_DAYS:
        yield f"team_host_rotation_days is '{settings.rotation_days}', but must be 1 to {_ROTATION_DAYS[-1]}."
    if settings.read_minutes not in _READ_MINUTES:
        yield f"team_host_read_minutes is '{settings.read_minutes}', but must be 0 to {_READ_MINUTES[-1]}."
    if not _SERVICE.fullmatch(settings.service):
        yield f"team_host_service is '{settings.service}', but must be like https://name:8200."
    if len(set(filter(_CERTIFICATE.fullmatch, names))) < len(names):
        yield (
            f"team_host_certificates has the names {names}. Each needs its own, of lower-case letters, digits, dots and "
            "dashes."
        )


def of_the_service(teams: Sequence[Team], service_hosts: Collection[str]) -> Iterator[str]:
    """Yield a message for each host of a team that is a node, or stores backups."""
    for team in teams:
        for host in filter(service_hosts.__contains__, team.hosts):
            yield (
                f"{host} runs the service or stores its backups. Its root password must not be in the service, because it "
                f"helps to open these backups. Remove it from the hosts of {team.name}."
            )
