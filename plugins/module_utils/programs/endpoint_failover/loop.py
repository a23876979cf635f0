"""The checker's main loop: checks the real servers repeatedly, until the next process that cron starts takes over."""

from __future__ import annotations

import queue
import signal
import sys
import syslog
import time
from collections.abc import Generator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from ssl import SSLContext
from typing import Any

from . import cycle, dns_lookup, dyndns, journal, metrics, move_requests, try_dyndns
from .checker import Checker
from .cluster import ClusterClient, commit_time
from .decide import after_retry_request
from .effects import (
    Effect,
    Fence,
    Notify,
    Observation,
    Observe,
    Pause,
    PublishView,
    ReadSharedState,
    SendUpdate,
    StepDown,
    WriteLease,
)
from .errors import FailoverError, SettingsError
from .handshakes import Handshakes
from .https import tls_context
from .model import Alarm, DnsAnswer, ProbeResult, ProbeStatus
from .probe import PING, SiteProbe, node_role, probe
from .settings import Settings
from .state import StateFile, without_removed

# How many checks after `trigger_check` probe all sites and read the shared state, because a caller waits for the result.
FULL_CHECKS_AFTER_TRIGGER = 3
# Seconds between two writes of the state file while nothing changes.
SAVE_INTERVAL = 10.0
_SYSLOG_PRIORITIES = {"alarm": syslog.LOG_WARNING, "fence": syslog.LOG_CRIT, "would": syslog.LOG_INFO}
# Events whose text goes to standard output, which cron mails.
_MAILED_EVENTS = {"moved", "alarm", "cleared", "fence", "would"}


class Run:
    """One checker process: runs the checks, and performs the I/O that they request.

    Args:
        settings: the checker's settings.
        dry_run: decide, but send no updates and write no files.

    Raises:
        SettingsError: a CA file cannot be read.
    """

    def __init__(self, settings: Settings, *, dry_run: bool = False) -> None:
        self.settings = settings
        self.dry_run = dry_run
        self.state = StateFile(settings.state_dir)
        memory, self.answers = self.state.load()
        self._site_tls = _load_ca(settings.ca_file)
        self._dyndns_tls = {name.name: _load_ca(name.dyndns.ca_file) for name in settings.names}
        self.cluster = ClusterClient(settings, self._site_tls, self.state.boot)
        self.checker = Checker(settings, without_removed(memory, settings), time.monotonic, dry_run=dry_run)
        self.handshakes = Handshakes(settings)
        self._stopped = False
        # SimpleQueue is safe to use in a signal handler. threading.Event could deadlock if the interrupted code holds its
        # lock.
        self._wake_up: queue.SimpleQueue[None] = queue.SimpleQueue()
        self._full_checks = 0
        self._refused = False
        self._saved_at = float("-inf")
        self._metrics_at = float("-inf")
        self._metrics_error = ""  # why the metrics could not be written the last time; empty if they could
        self._pool = ThreadPoolExecutor(
            2 * len(settings.sites) + sum(len(name.servers) for name in settings.names), thread_name_prefix="probe"
        )

    # --- signals

    def stop(self, *_: object) -> None:
        """End the run after the current check."""
        self._stopped = True
        self._wake_up.put(None)

    def trigger_check(self, *_: object) -> None:
        """Start the next check at once, and make it probe all sites and read the shared state."""
        self._full_checks = FULL_CHECKS_AFTER_TRIGGER
        self._wake_up.put(None)

    def install_signal_handlers(self) -> None:
        """SIGTERM and SIGINT end the run, SIGUSR1 triggers a check."""
        signal.signal(signal.SIGTERM, self.stop)
        signal.signal(signal.SIGINT, self.stop)
        signal.signal(signal.SIGUSR1, self.trigger_check)

    # --- the loop

    def run(self, *, once: bool = False) -> None:
        """Run checks until `stop` is called, or `run_for` seconds have passed.

        Args:
            once: make only one check.
        """
        if self.state.read_error:
            self._notify(Notify("alarm", self.state.read_error, {"alarm": "memory"}))
        deadline = time.monotonic() + self.settings.rules.run_for
        while True:
            began = time.monotonic()
            if not self.dry_run:
                self.handshakes.refresh()
            wait = self.check()
            if once or self._stopped or time.monotonic() > deadline:
                break
            self._sleep(max(0.05, began + wait - time.monotonic()))
            if self._stopped:
                break
        self._save(force=True)
        self._pool.shutdown(wait=False, cancel_futures=True)

    def _sleep(self, seconds: float) -> None:
        """Wait for some seconds, or until a signal arrives."""
        with suppress(queue.Empty):
            self._wake_up.get(timeout=seconds)
            while True:
                self._wake_up.get_nowait()

    def check(self) -> float:
        """Make one check. Return the time from its start to the start of the next one, in seconds."""
        checker = self.checker
        self.cluster.log_in((self.settings.observer, *self.settings.others), refused=self._refused)
        self._refused = False
        self.cluster.reads_bookings = checker.memory.reads_bookings
        checker.accounts = {name.name: dyndns.account_of(name.dyndns) for name in self.settings.names}
        self._consume_retry_requests()
        checker.requested_sites = move_requests.read(self.settings.state_dir)
        triggered = self._full_checks > 0
        self._full_checks -= triggered
        if triggered or checker.requested_sites:
            checker.memory.alert = True
            checker.memory.shared_at = float("-inf")
        checker.run_alarms = [*self._internal_alarms(), *self.handshakes.alarms()]
        checker.may_try = self.handshakes.reached()
        self._consume_test_update_request()
        before = self._reported_state()
        wait = self._carry_out(cycle.check(checker))
        self._remove_completed_requests()
        changed = before != self._reported_state()
        # Save at once after a triggered check, because its caller waits for the state file.
        self._save(force=changed or triggered)
        self._write_metrics(force=changed)
        return wait

    def _internal_alarms(self) -> list[Alarm]:
        """Return alarms about the checker's own problems: a failed login, or an unwritable state or metrics file."""
        alarms = []
        if self.cluster.login_error:
            alarms.append(Alarm("login", self.cluster.login_error))
        if self.state.write_error:
            text = (
                f"The state file {self.state.file} cannot be written ({self.state.write_error}). The checker continues "
                "without it."
            )
            alarms.append(Alarm("memory", text))
        if self._metrics_error:
            text = (
                f"The metrics file {self.settings.textfile} cannot be written ({self._metrics_error}). Check that the disk "
                "has free space and that the checker's user may write to that directory."
            )
            alarms.append(Alarm("textfile", text))
        return alarms

    def _consume_retry_requests(self) -> None:
        names = self.checker.memory.names
        for name in names:
            if not self.dry_run and move_requests.take_retry(self.settings.state_dir, name):
                names[name] = after_retry_request(names[name])

    def _consume_test_update_request(self) -> None:
        if not self.dry_run:
            with suppress(OSError):  # no test update was requested
                (self.settings.state_dir / try_dyndns.REQUEST).unlink()
                self.checker.memory.trials_wanted = {name.name: time.monotonic() for name in self.settings.names}

    def _remove_completed_requests(self) -> None:
        memory, requested = self.checker.memory, self.checker.requested_sites
        completed = {
            name: site
            for name, site in requested.items()
            if name in memory.places and memory.places[name].agreed == site and not memory.names[name].lease
        }
        if completed:
            with suppress(FailoverError):
                move_requests.remove(self.settings.state_dir, completed)

    # --- effects

    def _carry_out(self, check: Generator[Effect, Any, float]) -> float:
        result: Any = None
        while True:
            try:
                effect = check.send(result)
            except StopIteration as end:
                return float(end.value)
            result = self._execute(effect)

    def _execute(self, effect: Effect) -> Any:  # noqa: ANN401, PLR0911  # the result type depends on the effect
        match effect:
            case Observe():
                return self._observe(effect)
            case PublishView():
                return self.cluster.publish(effect.view, effect.via)
            case ReadSharedState():
                return self.cluster.read_shared(effect.names, effect.via)
            case WriteLease():
                return self.cluster.write_lease(effect.name, effect.lease, effect.cas, effect.site)
            case SendUpdate():
                return self._send(effect)
            # Check the role first, because a standby would forward the request and make another node step down.
            case StepDown():
                return self._own_role() == "active" and self.cluster.step_down()
            case Pause():
                time.sleep(effect.seconds)
            case Fence():
                self._fence()
            case Notify():
                self._notify(effect)
        return None

    def _observe(self, effect: Observe) -> Observation:
        settings, rules = self.settings, self.settings.rules
        write = PING if effect.view is None else self.cluster.heartbeat(effect.view)
        probes = {
            site: self._pool.submit(probe, self.settings.sites[site], settings.probed, write, self._site_tls, rules.timeout)
            for site in effect.sites
        }
        lookups = {
            name: {
                server.name: self._pool.submit(
                    dns_lookup.lookup, name, server, rules.dns_timeout, settings.name(name).dyndns.host
                )
                for server in settings.name(name).servers
            }
            for name in effect.names
        }
        standby = write is PING and self._own_role() == "standby"
        results = {site: _probe_result(attempt, settings) for site, attempt in probes.items()}
        answers = {
            name: tuple(_dns_answer(attempt, server) for server, attempt in attempts.items())
            for name, attempts in lookups.items()
        }
        self.answers = {**self.answers, **answers}
        outcomes = {
            name.name: {site: result.outcomes[name.name] for site, result in results.items()}
            for name in settings.probed
            if results
        }
        if any(result.kind is ProbeStatus.FORBIDDEN for sites in outcomes.values() for result in sites.values()):
            self._refused = True
        stamps = [commit_time(result.answer) for result in results.values() if result.answer is not None]
        return Observation(outcomes, answers, max((stamp for stamp in stamps if stamp is not None), default=None), standby)

    def _own_role(self) -> str:
        return node_role(self.settings.sites[self.settings.observer], self.settings.names[0], self._site_tls)

    def _send(self, effect: SendUpdate) -> Any:  # noqa: ANN401
        account = self.settings.name(effect.name).dyndns
        address = self.settings.sites[effect.site].address
        reply = dyndns.update(account, address, self._dyndns_tls[effect.name], self.settings.rules.dyndns_timeout)
        journal.log_event(syslog.LOG_NOTICE, "update", {"name": effect.name, "to": effect.site, "answer": reply.text})
        return reply

    def _fence(self) -> None:
        try:
            Path(self.settings.fence_file).touch(mode=0o600)
        except OSError as error:
            text = f"The server of this site cannot be stopped: {self.settings.fence_file}: {error.strerror}."
            self._notify(Notify("alarm", text, {"alarm": "fence"}))

    def _notify(self, event: Notify) -> None:
        priority = _SYSLOG_PRIORITIES.get(event.event, syslog.LOG_NOTICE)
        journal.log_event(priority, event.event, {**event.fields, "text": event.text})
        if event.event in _MAILED_EVENTS:
            with suppress(OSError):  # the process that reads standard output may have exited
                sys.stdout.write(f"{event.text}\n")
                sys.stdout.flush()

    # --- files for the next run and for other programs

    def _save(self, *, force: bool) -> None:
        now = time.monotonic()
        # During a fault or a move, save after every check so that the next process can continue from there.
        in_progress = self.checker.memory.alert or bool(self.checker.requested_sites)
        if self.dry_run or not (force or in_progress or now - self._saved_at >= SAVE_INTERVAL):
            return
        self.state.save(self.checker.memory, self.answers)
        self._saved_at = now

    def _reported_state(self) -> tuple[object, ...]:
        """Return the parts of the state that must be saved immediately when they change."""
        memory = self.checker.memory
        leases = {name: watched.version for name, watched in memory.leases.items()}
        serving = {name: {site: score.serving for site, score in scores.items()} for name, scores in memory.scores.items()}
        return (
            serving,
            list(memory.alarms),
            dict(memory.places),
            dict(memory.holds),
            memory.bookings,
            leases,
            memory.identity,
        )

    def _write_metrics(self, *, force: bool) -> None:
        now = time.monotonic()
        file = self.settings.textfile
        if not file or self.dry_run or not (force or now - self._metrics_at >= metrics.INTERVAL):
            return
        self._metrics_at = now
        try:
            metrics.write(Path(file), self.settings, self.checker.memory, self.answers)
        except OSError as error:
            self._metrics_error = error.strerror or type(error).__name__
        else:
            self._metrics_error = ""


def _load_ca(ca_file: str) -> SSLContext:
    try:
        return tls_context(ca_file)
    except OSError as error:
        raise SettingsError(f"{ca_file} cannot be read ({error}). Run egi.secrets.deploy.failover.") from None


def _probe_result(attempt: Future[SiteProbe], settings: Settings) -> SiteProbe:
    try:
        return attempt.result()
    except Exception as error:  # an unexpected error at one site must not stop the check of the others
        reason = f"{type(error).__name__}: {error}"[:200]
        return SiteProbe({name.name: ProbeResult(ProbeStatus.SITE_FAULT, reason) for name in settings.probed})


def _dns_answer(attempt: Future[DnsAnswer], server: str) -> DnsAnswer:
    try:
        return attempt.result()
    except Exception as error:
        return DnsAnswer(server, error=type(error).__name__)
