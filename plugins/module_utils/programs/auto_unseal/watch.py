"""Watches the server, and unseals it after a start.

A process that was unsealed and is sealed again was sealed by somebody. That pauses auto-unseal until operators unseal
the server. A server that stops closes its socket before it seals itself, so a restart causes no pause.
"""

from __future__ import annotations

import logging
import time
from collections import Counter
from contextlib import suppress

from ...common import files
from ...node import damage
from . import hold, node_key, peers, remote_hold, report, server, shares, stored
from .errors import DamagedError, UnsealError
from .server import Seen
from .settings import Settings

log = logging.getLogger(__name__)

INTERVAL = 0.25  # seconds between two checks of the server
_AFTER_ERROR = 10.0  # seconds
# Anybody can spoil an attempt with a wrong share. After so many, the attempts are left to the operators.
_ATTEMPTS = 5
_TO_BE_LISTED = 60.0  # seconds; the active node lists a new member after up to 25
_RELEASES = 3  # of the key for one start, if gpg or the server fails after a release


class Watch:
    """The state that is kept between two checks. `obstacle` says why a sealed server is not unsealed."""

    def __init__(self) -> None:
        self.obstacle = ""
        self._written: str | None = None
        self._held_and_sealed = False
        self._releases: Counter[int] = Counter()  # by process id
        self._helper_since: tuple[int, float] | None = None  # process id, and when a member first could help it
        self._next_try = 0.0
        self._removed: tuple[str, float] | None = None  # who has called this node removed, and when first

    def step(self, settings: Settings) -> None:
        """Check the server once, and unseal it if that is allowed."""
        try:
            seen = server.seal_status(settings.socket)
            if seen and seen.sealed:
                self._sealed(settings, seen)
            elif seen:
                self._unsealed(settings, seen.pid)
        except (UnsealError, OSError) as error:
            self._next_try = time.monotonic() + _AFTER_ERROR
            self._note(str(error))
        if self.obstacle != self._written:
            with suppress(OSError):  # the journal has it too
                report.write_obstacle(settings, self.obstacle)
                self._written = self.obstacle

    def _unsealed(self, settings: Settings, pid: int) -> None:
        known = None
        with suppress(DamagedError):  # it is written anew
            known = _unsealed_pid(settings)
        if known != pid:
            files.write(settings.runtime / "unsealed.json", f'{{"pid": {pid}}}')
        if self._held_and_sealed or hold.reason(settings.state) == hold.NEW:
            hold.lift(settings.state)
            remote_hold.end(settings)
            log.warning("Operators have unsealed the server. It is unsealed automatically after its next start.")
        self.obstacle, self._held_and_sealed, self._next_try = "", False, 0.0
        self._removed = None

    def _sealed(self, settings: Settings, seen: Seen) -> None:
        try:
            was_unsealed = _unsealed_pid(settings) == seen.pid
        except DamagedError:  # somebody may have sealed it
            self._held_and_sealed = True
            raise
        if was_unsealed and not self._held_and_sealed:
            if server.seal_status(settings.socket) != seen:  # it stops, and had accepted the first connection just before
                return
            remote_hold.place_anywhere(settings, "sealed")
        if why := hold.reason(settings.state) or ("sealed" if was_unsealed else ""):
            self._held_and_sealed = True
            self._note(f"It waits for the operators, because {hold.REASONS[why]}.")
        elif self._releases[seen.pid] < _RELEASES and time.monotonic() >= self._next_try:
            self._note(self._try(settings, seen))

    def _try(self, settings: Settings, seen: Seen) -> str:  # noqa: PLR0911, PLR0912 - one for each reason
        """Unseal the server, or return why not."""
        self._next_try = time.monotonic() + 1
        if settings.rollback.exists():  # an older release must not open data that a newer one has opened
            return "An upgrade can still roll it back. Run that playbook again."
        if not server.has_raft_data(settings.raft_log):  # it would vote as the old member, with an empty log
            return "It has no Raft data. Only operators unseal a node that joins."
        key = node_key.read(node_key.file(settings))
        if not key or not shares.read(settings.bundle, key.fingerprint):
            return "It holds no shares that unseal it. Run egi.secrets.operate.unseal."
        if not (sets := shares.read(settings.bundle, key.fingerprint, seen.numbers)):
            return (
                f"The server needs {seen.numbers[0]} of {seen.numbers[1]} shares, and the node's shares are for a different "
                "threshold or total. Run egi.secrets.operate.unseal, which unseals it or says what to do."
            )
        found = peers.survey(settings, key.key_ids)
        if removed := self._await_listing(settings, found):
            return removed
        if found.objections or found.held_by:
            self._held_and_sealed = True
            hold.place(settings.state, hold.EXCLUDED if found.objections else hold.REMOTE)
            return " ".join(found.objections) or f"Auto-unseal is paused, as recorded on {', '.join(found.held_by)}."
        if found.wrong_clock:  # no pause: it unseals itself as soon as the clock is corrected
            return found.wrong_clock
        if not found.helpers:
            self._helper_since = None
            return "No other member can decrypt its key."
        if found.silent and not self._has_waited(seen.pid, settings.patience):
            return f"It waits for {', '.join(found.silent)}, which may know of a recovery of the quorum."
        if problem := damage.data_problem(settings.raft_log):  # last, because it can read the whole database
            self._next_try = time.monotonic() + _AFTER_ERROR
            return f"It cannot use its data: {problem}."
        with node_key.opened(settings, key, found.helpers) as home:
            self._releases = Counter({seen.pid: self._releases[seen.pid] + 1})
            decrypted = [[node_key.decrypt(home, message) for message in messages] for messages in sets]
        for each in decrypted * _ATTEMPTS:
            if hold.reason(settings.state):
                return ""
            if server.unseal(settings.socket, each):
                log.warning("Unsealed the server.")
                self._unsealed(settings, seen.pid)
                with suppress(OSError):  # a full disk has its own alert
                    report.count_unseal(settings, time.time())
                return ""
        self._releases[seen.pid] = _RELEASES
        return "The server does not accept its shares."

    def _await_listing(self, settings: Settings, found: peers.Survey) -> str:
        """Return why the node stays sealed after the active node has not listed it as a member.

        It may have just joined, so the pause begins after a delay. Until then it waits for an active node that lists it,
        also if no member answers.
        """
        if len(found.objections) > found.removed or found.held_by or (found.listed and not found.removed):
            self._removed = None
        elif found.removed and not self._removed:
            self._removed = (" ".join(found.objections), time.monotonic())
        if not self._removed:
            return ""
        message, since = self._removed
        if time.monotonic() - since < _TO_BE_LISTED:
            return f"{message} If it has just joined, it unseals itself within a minute."
        self._held_and_sealed = True
        hold.place(settings.state, hold.EXCLUDED)
        return message

    def _has_waited(self, pid: int, patience: float) -> bool:
        """Whether `patience` has passed since the first response. Before that, this node's own network may be down."""
        if self._helper_since is None or self._helper_since[0] != pid:
            self._helper_since = (pid, time.monotonic())
        return time.monotonic() - self._helper_since[1] >= patience

    def _note(self, obstacle: str) -> None:
        if obstacle and obstacle != self.obstacle:
            log.warning("The server stays sealed. %s", obstacle)
        self.obstacle = obstacle


def _unsealed_pid(settings: Settings) -> object:
    """Return the last process that was seen unsealed. The file outlasts a restart of the watch, but not a reboot."""
    return stored.read_json(settings.runtime / "unsealed.json", pid=int).get("pid")
