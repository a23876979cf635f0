"""Watches the server, and unseals it after a start.

If the same server process goes from unsealed to sealed, somebody sealed it on purpose, unless its journal shows otherwise
(self_seal.py). Auto-unseal then pauses until operators unseal the server. A restart causes no pause, because a stopping
server closes its socket before it seals itself.
"""

from __future__ import annotations

import logging
import time
from collections import Counter
from contextlib import suppress

from ...common import files
from ...common.file_types import exists
from ...node import damage
from . import hold, node_key, peers, remote_hold, report, self_seal, server, shares
from .errors import DamagedError, UnsealError
from .server import SealStatus
from .settings import Settings

log = logging.getLogger(__name__)

INTERVAL = 0.25  # seconds between two checks of the server
_RETRY_DELAY = 10.0  # seconds
# Retry, because anybody can spoil an unseal attempt by submitting a wrong share. After this many failures, operators must
# unseal the server.
_MAX_ATTEMPTS = 5
_LISTING_TIMEOUT = 60.0  # seconds; the active node can take 25 s to list a new member
_MAX_DECRYPTIONS = 3  # how often the node's key may be decrypted per server start; allows retries if gpg or the server fails


class Watch:
    """Polls the server, and unseals it when allowed. `obstacle` is the reason why the server is still sealed."""

    def __init__(self) -> None:
        self.obstacle = ""
        self._written: str | None = None
        self._held_and_sealed = False
        self._decryptions: Counter[int] = Counter()  # by process id
        # The server's process ID, and when a member that can decrypt this node's key first responded.
        self._helper_since: tuple[int, float] | None = None
        self._next_try = 0.0
        self._removed: tuple[str, float] | None = None  # the first report that this node was removed, and its time

    def step(self, settings: Settings) -> None:
        """Check the server once, and unseal it if that is allowed."""
        try:
            status = server.seal_status(settings.socket)
            if status and status.sealed:
                self._handle_sealed(settings, status)
            elif status:
                self._handle_unsealed(settings, status.pid)
        except (UnsealError, OSError) as error:
            self._next_try = time.monotonic() + _RETRY_DELAY
            self._set_obstacle(str(error))
        if self.obstacle != self._written:
            with suppress(OSError):  # the reason is also in the journal
                report.write_obstacle(settings, self.obstacle)
                self._written = self.obstacle

    def _handle_unsealed(self, settings: Settings, pid: int) -> None:
        recorded_pid = None
        with suppress(DamagedError):  # a damaged file is overwritten below
            recorded_pid = _unsealed_pid(settings)
        if recorded_pid != pid:
            files.write(settings.runtime / "unsealed.json", f'{{"pid": {pid}}}')
        if self._held_and_sealed or hold.reason(settings.state) == hold.NEW:
            hold.lift(settings.state)
            remote_hold.end(settings)
            log.warning("Operators have unsealed the server. It is unsealed automatically after its next start.")
        self.obstacle, self._held_and_sealed, self._next_try = "", False, 0.0
        self._removed = None

    def _handle_sealed(self, settings: Settings, status: SealStatus) -> None:
        try:
            was_unsealed = _unsealed_pid(settings) == status.pid
        except DamagedError:  # assume that somebody sealed the server on purpose
            self._held_and_sealed = True
            raise
        if was_unsealed and not self._held_and_sealed:
            if server.seal_status(settings.socket) != status:  # the server is shutting down, and was not sealed manually
                return
            if self_seal.restart(settings, status.pid):
                return
            remote_hold.place_anywhere(settings, "sealed")
        if reason := hold.reason(settings.state) or ("sealed" if was_unsealed else ""):
            self._held_and_sealed = True
            self._set_obstacle(f"Operators must unseal it, because {hold.REASONS[reason]}.")
        elif self._decryptions[status.pid] < _MAX_DECRYPTIONS and time.monotonic() >= self._next_try:
            self._set_obstacle(self._try_unseal(settings, status))

    def _try_unseal(self, settings: Settings, status: SealStatus) -> str:  # noqa: PLR0911, PLR0912 - one for each reason
        """Unseal the server, or return why not."""
        self._next_try = time.monotonic() + 1
        # Stay sealed while an upgrade can be rolled back: the older release must not open data that a newer one has opened.
        if exists(settings.rollback):
            return "An upgrade is not finished, and may still be rolled back. Run the interrupted playbook again."
        # Without Raft data, stay sealed. Otherwise the node would vote under its old Raft ID with an empty log.
        if not server.has_raft_data(settings.raft_log):
            return "It has no Raft data. Only operators unseal a node that joins."
        key = node_key.read(node_key.file(settings))
        if not key or not shares.read(settings.bundle, key.fingerprint):
            return "It holds no shares that unseal it. Run egi.secrets.operate.unseal."
        if not (share_sets := shares.read(settings.bundle, key.fingerprint, status.numbers)):
            return (
                f"The server needs {status.numbers[0]} of {status.numbers[1]} shares, and the node's shares are for a "
                "different threshold or total. Run egi.secrets.operate.unseal, which unseals it or says what to do."
            )
        survey = peers.survey(settings, key.key_ids)
        if removed := self._check_membership(settings, survey):
            return removed
        if survey.objections or survey.held_by:
            self._held_and_sealed = True
            hold.place(settings.state, hold.EXCLUDED if survey.objections else hold.REMOTE)
            return " ".join(survey.objections) or f"Auto-unseal is paused, as recorded on {', '.join(survey.held_by)}."
        if survey.wrong_clock:  # do not pause auto-unseal, so that the node unseals itself as soon as the clock is corrected
            return survey.wrong_clock
        if not survey.helpers:
            self._helper_since = None
            return "No other member can decrypt its key."
        if survey.silent and not self._has_waited_for_peers(status.pid, settings.patience):
            return f"It waits for {', '.join(survey.silent)} to confirm that the quorum was not recovered without this node."
        if problem := damage.data_problem(settings.raft_log):  # checked last, because it may read the whole database
            self._next_try = time.monotonic() + _RETRY_DELAY
            return f"It cannot use its data: {problem}."
        with node_key.opened(settings, key, survey.helpers) as home:
            self._decryptions = Counter({status.pid: self._decryptions[status.pid] + 1})
            decrypted = [[node_key.decrypt(home, message) for message in messages] for messages in share_sets]
        for share_set in decrypted * _MAX_ATTEMPTS:
            if hold.reason(settings.state):
                return ""
            if server.unseal(settings.socket, share_set):
                log.warning("Unsealed the server.")
                self._handle_unsealed(settings, status.pid)
                with suppress(OSError):  # a full disk has its own alert
                    report.count_unseal(settings, time.time())
                return ""
        self._decryptions[status.pid] = _MAX_DECRYPTIONS
        return "The server does not accept its shares."

    def _check_membership(self, settings: Settings, survey: peers.Survey) -> str:
        """Return why this node must stay sealed if the active node does not list it as a member; otherwise an empty string.

        The node may have just joined, so auto-unseal is paused only after `_LISTING_TIMEOUT`. Until then, the node stays
        sealed unless an active node confirms its membership, even if the other members stop responding.
        """
        if len(survey.objections) > survey.removed or survey.held_by or (survey.listed and not survey.removed):
            self._removed = None
        elif survey.removed and not self._removed:
            self._removed = (" ".join(survey.objections), time.monotonic())
        if not self._removed:
            return ""
        message, since = self._removed
        if time.monotonic() - since < _LISTING_TIMEOUT:
            return f"{message} If it has just joined, it unseals itself within a minute."
        self._held_and_sealed = True
        hold.place(settings.state, hold.EXCLUDED)
        return message

    def _has_waited_for_peers(self, pid: int, patience: float) -> bool:
        """Whether `patience` seconds have passed since a member that can decrypt the key first responded.

        The wait starts only then, because this node's own network may have been down before.
        """
        if self._helper_since is None or self._helper_since[0] != pid:
            self._helper_since = (pid, time.monotonic())
        return time.monotonic() - self._helper_since[1] >= patience

    def _set_obstacle(self, obstacle: str) -> None:
        if obstacle and obstacle != self.obstacle:
            log.warning("The server stays sealed. %s", obstacle)
        self.obstacle = obstacle


def _unsealed_pid(settings: Settings) -> object:
    """Return the PID of the last server seen unsealed. It is remembered if auto-unseal restarts, but not after a reboot."""
    return files.read_json(settings.runtime / "unsealed.json", DamagedError, pid=int).get("pid")
