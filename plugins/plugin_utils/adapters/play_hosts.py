"""Finds the hosts that have missed a run, and the problems that its tasks have recorded."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Self

_PROBLEM_PREFIX = "__later_"
_CONTACT = "reachability_contact"  # the registered result of the action connect
_RUNBOOK = "docs/runbooks/site-down.md"


@dataclass(frozen=True)
class PlayHosts:
    """The hosts that do not take part in a play."""

    down: Sequence[str] = ()  # SSH has not reached them
    causes: Sequence[str] = ()  # a message for each of those that accepts SSH, but hangs or cannot write
    stopped: Sequence[str] = ()  # they were reachable, and have failed or lost their connection since
    without_commands: Sequence[str] = ()  # those of `stopped` on which the test command has failed
    excluded: Sequence[str] = ()  # the members that --limit keeps out of a play that connects to the nodes

    @classmethod
    def read(cls, variables: Mapping[str, Any]) -> Self:
        """Return the state of the play from the variables of a task."""
        contacts = {host: variables["hostvars"][host].get(_CONTACT, {}) for host in variables["ansible_play_hosts_all"]}
        down = [host for host, contact in contacts.items() if contact.get("unreachable")]
        stopped = [host for host in contacts if host not in down and host not in variables["ansible_play_hosts"]]
        members = variables["groups"].get("vault", [])
        limited = "ansible_limit" in variables and any(map(contacts.get, members))
        return cls(
            down=down,
            causes=[contacts[host]["broken"] for host in down if "broken" in contacts[host]],
            stopped=stopped,
            without_commands=[host for host in stopped if contacts[host].get("failed")],
            excluded=[host for host in members if limited and host not in contacts],
        )

    def report(self, advice: str, *, check_mode: bool) -> list[str]:
        """Return the lines for the end of the run. `advice` says what to do when an unreachable host is back."""
        lines = list(self.causes)
        if self.down:
            lines.append(f"NOT REACHED: {', '.join(self.down)}. {advice} See {_RUNBOOK}.")
        if self.excluded:
            hosts = ", ".join(self.excluded)
            lines.append(f"EXCLUDED by --limit: {hosts}. This run has not updated their files or searched their backups.")
        # Ansible exits with 4 whether or not another host has failed. In check mode, a new host leaves without an error.
        if self.stopped and not check_mode:
            lines.append(f"NOT FINISHED: {', '.join(self.stopped)}. Correct the errors above, and run this playbook again.")
        return lines

    def refusal(self, reason: str = "") -> str:
        """Return why a run that needs all hosts cannot start, or an empty string."""
        if self.down:
            cause = f"Nothing was changed, because SSH cannot reach {', '.join(self.down)}. {reason}".strip()
            return (
                f"{cause} Run this playbook again when all hosts are reachable. "
                f"If you cannot wait, see {_RUNBOOK}#if-a-playbook-refuses."
            )
        if self.stopped:
            hosts = ", ".join(self.stopped)
            return f"Nothing was changed, because {hosts} failed. Correct the error above, and run this playbook again."
        return ""


def recorded_problems(hosts: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the messages in the variables `__later_*` of these hosts, each only once."""
    values = [host[name] for host in hosts for name in host if name.startswith(_PROBLEM_PREFIX)]
    messages = [message for value in values for message in ([value] if isinstance(value, str) else value or ())]
    return list(dict.fromkeys(str(message) for message in messages if message))
